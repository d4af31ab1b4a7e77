//! A storm of rebalances on a small screen.

use crate::support::terminal::Terminal;

#[test]
fn a_storm_reads_whole_at_80_by_24() {
    let mut terminal =
        Terminal::start(&["demo", "--scenario", "storm@end", "--no-captions"], (80, 24), &[("TZ", "Etc/UTC")]);
    terminal.shows("fraud-check");
    terminal.press("/fraud\r");
    terminal.shows("1 shown");
    terminal.press("\x1b");
    let wanted = ["billing", " rebalances in 5m", "Why   fraud-", "limit 15s", "Do    Raise max.poll.interval.ms"];
    terminal.wait("the summary and the members by their names", |text| {
        let members = text.split_once("MEMBER ").map_or("", |(_, members)| members);
        wanted.iter().all(|words| text.contains(words))
            && [" fraud-1 ", " fraud-2 ", " fraud-3 "].iter().all(|name| members.contains(name))
            && !members.contains('…')
    });
    terminal.press("e");
    terminal.wait("whole causes", |text| {
        let is_cut = text.lines().any(|line| line.contains("probably") && line.contains('…'));
        text.contains("TIME UTC") && text.contains("probably polled too late") && !is_cut
    });
}
