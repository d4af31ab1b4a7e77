//! The names of permissions in remedies. Amazon MSK ignores ACLs for an IAM login, so naming one would be wrong advice.

use std::collections::BTreeMap;

use crate::input::kafka::Properties;

/// What decides on lagtop's permissions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Authorizer {
    #[default]
    Acls,
    MskIam,
}

/// An operation on a type of resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Permission {
    DescribeCluster,
    DescribeGroup,
    DescribeTopic,
    ReadTopic,
    DescribeClusterConfigs,
    DescribeGroupConfigs,
    DescribeTopicConfigs,
}

impl Authorizer {
    pub(crate) fn of(properties: &BTreeMap<String, String>) -> Self {
        if Properties(properties).uses_msk_iam() { Self::MskIam } else { Self::Acls }
    }

    /// The remedy for a request about `resource` that was denied, such as "needs DESCRIBE on group billing".
    pub(crate) fn remedy(self, permission: Permission, resource: &str) -> String {
        format!("needs {} on {resource}", self.name(permission))
    }

    /// What an administrator has to grant.
    pub(crate) fn name(self, permission: Permission) -> &'static str {
        let (acl, action) = match permission {
            Permission::DescribeCluster => ("DESCRIBE", "kafka-cluster:DescribeCluster"),
            Permission::DescribeGroup => ("DESCRIBE", "kafka-cluster:DescribeGroup"),
            Permission::DescribeTopic => ("DESCRIBE", "kafka-cluster:DescribeTopic"),
            Permission::ReadTopic => ("READ", "kafka-cluster:ReadData"),
            Permission::DescribeClusterConfigs => {
                ("DESCRIBE_CONFIGS", "kafka-cluster:DescribeClusterDynamicConfiguration")
            }
            Permission::DescribeTopicConfigs => ("DESCRIBE_CONFIGS", "kafka-cluster:DescribeTopicDynamicConfiguration"),
            // No action for this is known.
            Permission::DescribeGroupConfigs => return "DESCRIBE_CONFIGS",
        };
        match self {
            Self::Acls => acl,
            Self::MskIam => action,
        }
    }
}
