//! Writes metric families straight from iterators. No series is stored, so a group that is gone leaves nothing behind.

use std::borrow::Cow;
use std::fmt::{self, Write};

use prometheus_client::encoding::{DescriptorEncoder, EncodeLabelValue, LabelValueEncoder, NoLabelSet};
use prometheus_client::metrics::MetricType;

use crate::model::Name;
use crate::model::name::safe;

#[derive(Debug, Clone)]
pub(super) enum LabelValue<'a> {
    Text(Cow<'a, str>),
    Number(i32),
}

impl<'a> From<&'a Name> for LabelValue<'a> {
    /// The format has escapes for quotes, backslashes and newlines. Other control characters get those of the dashboard.
    fn from(name: &'a Name) -> Self {
        Self::Text(match name.safe() {
            Cow::Owned(_) => name.raw().split('\n').map(safe).collect::<Vec<_>>().join("\n").into(),
            plain @ Cow::Borrowed(_) => plain,
        })
    }
}

impl From<&'static str> for LabelValue<'_> {
    fn from(word: &'static str) -> Self {
        Self::Text(word.into())
    }
}

impl EncodeLabelValue for LabelValue<'_> {
    fn encode(&self, encoder: &mut LabelValueEncoder<'_>) -> fmt::Result {
        match self {
            Self::Text(text) => encoder.write_str(text),
            Self::Number(number) => number.encode(encoder),
        }
    }
}

pub(super) type Labels<'a, const N: usize> = [(&'static str, LabelValue<'a>); N];

pub(super) struct Families<'e>(pub DescriptorEncoder<'e>);

impl Families<'_> {
    /// Writes a gauge. An unknown value has no series.
    pub(super) fn gauge<'a, const N: usize>(
        &mut self,
        name: &str,
        help: &str,
        samples: impl IntoIterator<Item = (Labels<'a, N>, Option<f64>)>,
    ) -> fmt::Result {
        let mut family = self.0.encode_descriptor(name, help, None, MetricType::Gauge)?;
        for (labels, value) in samples {
            let Some(value) = value.filter(|value| !value.is_nan()) else { continue };
            let mut series = family.encode_family(&labels)?;
            if value.fract() == 0.0 && value.abs() < i64::MAX as f64 {
                series.encode_gauge(&(value as i64))?;
            } else {
                series.encode_gauge(&value)?;
            }
        }
        Ok(())
    }

    /// Writes a gauge without labels.
    pub(super) fn scalar(&mut self, name: &str, help: &str, value: Option<f64>) -> fmt::Result {
        self.gauge(name, help, [([], value)])
    }

    /// Writes a counter. The encoder appends `_total` to its name.
    pub(super) fn counter<'a, const N: usize>(
        &mut self,
        name: &str,
        help: &str,
        samples: impl IntoIterator<Item = (Labels<'a, N>, u64)>,
    ) -> fmt::Result {
        let mut family = self.0.encode_descriptor(name, help, None, MetricType::Counter)?;
        for (labels, value) in samples {
            family.encode_family(&labels)?.encode_counter::<NoLabelSet, _, u64>(&value, None)?;
        }
        Ok(())
    }
}
