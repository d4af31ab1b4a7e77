use super::{Caption, Scene, at};

/// What lagtop may not read is unknown, not zero.
pub(super) const SCENE: Scene = Scene {
    name: "access",
    about: "A missing ACL: what lagtop may not read is UNKNOWN, never zero",
    lasts: 60,
    moment: (
        0,
        Caption {
            says: "payroll is UNKNOWN: lagtop may not describe its topic. Do names the ACL that would help.",
            shows: "groups:payroll",
        },
    ),
    steps: &[
        at(0, &[]).says(
            "payroll reads a topic that this user may not describe. So its lag is unknown, not zero.",
            "groups:payroll",
        ),
        at(20, &[]).says("Key 3 lists what is missing, and the ACL that would help.", "problems"),
    ],
};
