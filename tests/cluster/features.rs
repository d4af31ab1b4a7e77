//! Logins that need a Cargo feature: `cargo test --features gssapi --test cluster features`.
#![allow(clippy::expect_used)]

/// A ticket of `kinit`, or a key table.
#[cfg(feature = "gssapi")]
mod gssapi {
    use crate::support::{Cluster, ClusterSpec, kerberos::Kerberos, lagtop as command, refused::LONG, run};

    #[test]
    fn a_ticket_or_a_key_table_logs_in() {
        let realm = Kerberos::start(&["kafka/127.0.0.1", "ann"]);
        let login = format!(
            "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab=\"{}\" \
             principal=\"kafka/127.0.0.1@LAGTOP.TEST\";",
            realm.keys_of("kafka/127.0.0.1").display()
        );
        let spec = ClusterSpec::one()
            .listener("KRB", "SASL_PLAINTEXT")
            .property("sasl.enabled.mechanisms", "GSSAPI")
            .property("sasl.kerberos.service.name", "kafka")
            .property("listener.name.krb.gssapi.sasl.jaas.config", &login)
            .property("java.security.krb5.conf", &realm.config().display().to_string());
        let kafka = Cluster::start(&spec);
        let text = |options: &str| {
            format!(
                "bootstrap.servers={}\nsecurity.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\n\
                 sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required {options};\n",
                kafka.bootstrap_of("KRB")
            )
        };
        let look = |options: &str, cache: &str| {
            let file = kafka.dir().join("krb.properties");
            std::fs::write(&file, text(options)).expect("a file");
            let mut command = command(&["snapshot", "-c", &file.display().to_string()]);
            run(command.args(LONG).env("KRB5_CONFIG", realm.config()).env("KRB5CCNAME", cache))
        };
        let ran = look("useTicketCache=true", &realm.ticket("ann"));
        assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""), "{ran:?}");
        let keys = format!("useKeyTab=true keyTab=\"{}\" principal=\"ann\"", realm.keys_of("ann").display());
        let empty = format!("FILE:{}", kafka.dir().join("cache").display());
        let ran = look(&keys, &empty);
        assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""), "{ran:?}");
        let ran = look("useTicketCache=true", "FILE:/no/such/cache");
        assert!(ran.code == Some(1) && ran.err.contains("kinit"), "{ran:?}");
    }
}
