package lagtop;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import lagtop.assignor.LagBasedAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Runs the assignor of examples/ on a line of lag_based.jsonl. */
final class AssignorVectors {
    /** Returns the assignment in the form of the line's "expected". */
    static Object assign(JsonNode vector) {
        Map<TopicPartition, Long> lags = new HashMap<>();
        for (var topic : vector.get("topics").properties()) {
            for (JsonNode row : topic.getValue()) {
                var committed = row.hasNonNull("committed") ? new OffsetAndMetadata(row.get("committed").asLong()) : null;
                lags.put(new TopicPartition(topic.getKey(), row.get("partition").asInt()), LagBasedAssignor.lag(
                    row.get("begin").asLong(), row.get("end").asLong(), committed, vector.get("reset").asText()));
            }
        }
        Map<String, List<String>> subscriptions = new HashMap<>();
        vector.get("members").forEach(row -> subscriptions.put(row.get("id").asText(), Clients.list(row.get("topics"))));
        Map<String, Object> rows = new HashMap<>();
        LagBasedAssignor.assignByLag(lags, subscriptions)
            .forEach((member, assigned) -> rows.put(member, assigned.stream().map(p -> Clients.row(p)).toList()));
        return rows;
    }
}
