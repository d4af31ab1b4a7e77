//! Small services of the operating system that several wings need: time, files, child processes, and writing without
//! waiting. They know nothing of Kafka.

pub(crate) mod background_writer;
pub(crate) mod clock;
#[cfg(test)]
pub(crate) mod generated_docs;
pub(crate) mod journal;
pub(crate) mod output_file;
pub(crate) mod set_aside;
pub(crate) mod subprocess;
pub(crate) mod text_file;
