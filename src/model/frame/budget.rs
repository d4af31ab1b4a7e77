//! Decodes untrusted bytes within a memory budget. A few bytes can take much memory: an empty map of one byte
//! becomes a group of hundreds of bytes. So the decoder counts memory while it decodes, and stops with an error
//! before it takes too much.

use std::cell::Cell;
use std::fmt;

use serde::de::{
    DeserializeOwned, DeserializeSeed, Deserializer, EnumAccess, Error, MapAccess, SeqAccess, VariantAccess, Visitor,
};

use super::unknown_variant::WithFallback;

/// How much memory a decoded value may take.
#[derive(Debug)]
pub(crate) struct Budget {
    /// How many bytes of memory are left for elements of lists and maps, and for texts.
    left: Cell<usize>,
    total: usize,
    /// The longest text in bytes.
    longest_text: usize,
    /// Present if unknown enum values get a fallback. It becomes true at one that has none.
    unsupported: Option<Cell<bool>>,
}

impl Budget {
    /// A budget for a saved input of two million partitions.
    pub(crate) fn of_an_input() -> Self {
        Self::new(256 << 20, 256 << 10)
    }

    /// A budget of `total` bytes of memory, with at most `longest_text` bytes for one text.
    pub(crate) fn new(total: usize, longest_text: usize) -> Self {
        Self { left: Cell::new(total), total, longest_text, unsupported: None }
    }

    /// Accepts the enum values of a newer writer.
    pub(super) fn with_fallbacks(self) -> Self {
        Self { unsupported: Some(Cell::new(false)), ..self }
    }

    /// Whether decoding failed at an unknown enum value that has no fallback.
    pub(super) fn met_unsupported_variant(&self) -> bool {
        self.unsupported.as_ref().is_some_and(Cell::get)
    }

    /// How many bytes were used so far.
    #[cfg(test)]
    pub(crate) fn used(&self) -> usize {
        self.total - self.left.get()
    }

    /// Decodes one value.
    pub(crate) fn read<'de, T, D>(&self, from: D) -> Result<T, D::Error>
    where
        T: serde::Deserialize<'de>,
        D: Deserializer<'de>,
    {
        T::deserialize(Counted { inner: from, budget: self, free: false })
    }

    /// Decodes a text that contains exactly one JSON value.
    pub(crate) fn json<T: DeserializeOwned>(&self, text: &str) -> serde_json::Result<T> {
        let mut from = serde_json::Deserializer::from_str(text);
        let value = self.read(&mut from)?;
        from.end()?;
        Ok(value)
    }

    fn take<E: Error>(&self, bytes: usize) -> Result<(), E> {
        let left = self.left.get().checked_sub(bytes);
        let mib = self.total >> 20;
        self.left.set(left.ok_or_else(|| E::custom(format_args!("too large: it would take more than {mib} MiB")))?);
        Ok(())
    }

    fn text<E: Error>(&self, text: &str) -> Result<(), E> {
        self.bytes(text.len(), "text")
    }

    fn bytes<E: Error>(&self, length: usize, what: &str) -> Result<(), E> {
        let longest = self.longest_text;
        if length > longest {
            return Err(E::custom(format_args!("too long: a {what} of {length} bytes, at most {longest} are read")));
        }
        self.take(length)
    }
}

/// A part of serde's machinery, together with the budget.
struct Counted<'b, X> {
    inner: X,
    budget: &'b Budget,
    /// True for the fields of a struct, whose memory was already counted with the struct.
    free: bool,
}

impl<'b, X> Counted<'b, X> {
    fn with<Y>(&self, inner: Y) -> Counted<'b, Y> {
        Counted { inner, budget: self.budget, free: false }
    }
}

/// How many bytes a decoded value counts for, without what it points to.
fn size_of_value<'de, T: DeserializeSeed<'de>>() -> usize {
    size_of::<T::Value>()
}

macro_rules! forward {
    ($($method:ident($($argument:ident: $type:ty),*))*) => {$(
        fn $method<V: Visitor<'de>>(self, $($argument: $type,)* visitor: V) -> Result<V::Value, Self::Error> {
            let visitor = self.with(visitor);
            self.inner.$method($($argument,)* visitor)
        }
    )*};
}

impl<'de, D: Deserializer<'de>> Deserializer<'de> for Counted<'_, D> {
    type Error = D::Error;

    forward! {
        deserialize_any() deserialize_bool() deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i64()
        deserialize_i128() deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u64() deserialize_u128()
        deserialize_f32() deserialize_f64() deserialize_char() deserialize_str() deserialize_string()
        deserialize_bytes() deserialize_byte_buf() deserialize_option() deserialize_unit() deserialize_seq()
        deserialize_map() deserialize_unit_struct(name: &'static str) deserialize_newtype_struct(name: &'static str)
        deserialize_tuple(length: usize) deserialize_tuple_struct(name: &'static str, length: usize)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Self::Error> {
        let visitor = self.with(visitor);
        match &self.budget.unsupported {
            Some(unsupported) => {
                self.inner.deserialize_enum(name, variants, WithFallback { visitor, name, variants, unsupported })
            }
            None => self.inner.deserialize_enum(name, variants, visitor),
        }
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Self::Error> {
        let visitor = Counted { inner: visitor, budget: self.budget, free: true };
        self.inner.deserialize_struct(name, fields, visitor)
    }

    /// Field names take no memory.
    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Self::Error> {
        self.inner.deserialize_identifier(visitor)
    }

    /// Skipped fields take no memory.
    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Self::Error> {
        self.inner.deserialize_ignored_any(visitor)
    }

    fn is_human_readable(&self) -> bool {
        self.inner.is_human_readable()
    }
}

macro_rules! plain {
    ($($method:ident: $type:ty)*) => {$(
        fn $method<E: Error>(self, value: $type) -> Result<Self::Value, E> {
            self.inner.$method(value)
        }
    )*};
}

impl<'de, V: Visitor<'de>> Visitor<'de> for Counted<'_, V> {
    type Value = V::Value;

    plain! {
        visit_bool: bool visit_i8: i8 visit_i16: i16 visit_i32: i32 visit_i64: i64 visit_i128: i128 visit_u8: u8
        visit_u16: u16 visit_u32: u32 visit_u64: u64 visit_u128: u128 visit_f32: f32 visit_f64: f64 visit_char: char
    }

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.inner.expecting(f)
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<V::Value, E> {
        self.budget.text(text)?;
        self.inner.visit_str(text)
    }

    fn visit_borrowed_str<E: Error>(self, text: &'de str) -> Result<V::Value, E> {
        self.budget.text(text)?;
        self.inner.visit_borrowed_str(text)
    }

    fn visit_string<E: Error>(self, text: String) -> Result<V::Value, E> {
        self.budget.text(&text)?;
        self.inner.visit_string(text)
    }

    fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<V::Value, E> {
        self.budget.bytes(bytes.len(), "value")?;
        self.inner.visit_bytes(bytes)
    }

    fn visit_borrowed_bytes<E: Error>(self, bytes: &'de [u8]) -> Result<V::Value, E> {
        self.budget.bytes(bytes.len(), "value")?;
        self.inner.visit_borrowed_bytes(bytes)
    }

    fn visit_byte_buf<E: Error>(self, bytes: Vec<u8>) -> Result<V::Value, E> {
        self.budget.bytes(bytes.len(), "value")?;
        self.inner.visit_byte_buf(bytes)
    }

    fn visit_none<E: Error>(self) -> Result<V::Value, E> {
        self.inner.visit_none()
    }

    fn visit_unit<E: Error>(self) -> Result<V::Value, E> {
        self.inner.visit_unit()
    }

    fn visit_some<D: Deserializer<'de>>(self, value: D) -> Result<V::Value, D::Error> {
        let value = self.with(value);
        self.inner.visit_some(value)
    }

    fn visit_newtype_struct<D: Deserializer<'de>>(self, value: D) -> Result<V::Value, D::Error> {
        let value = self.with(value);
        self.inner.visit_newtype_struct(value)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<V::Value, A::Error> {
        self.inner.visit_seq(Counted { inner: list, budget: self.budget, free: self.free })
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<V::Value, A::Error> {
        self.inner.visit_map(Counted { inner: map, budget: self.budget, free: self.free })
    }

    fn visit_enum<A: EnumAccess<'de>>(self, choice: A) -> Result<V::Value, A::Error> {
        let choice = self.with(choice);
        self.inner.visit_enum(choice)
    }
}

impl<X> Counted<'_, X> {
    fn take<E: Error>(&self, bytes: usize) -> Result<(), E> {
        if self.free { Ok(()) } else { self.budget.take(bytes) }
    }
}

impl<'de, A: SeqAccess<'de>> SeqAccess<'de> for Counted<'_, A> {
    type Error = A::Error;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, A::Error> {
        let seed = self.with(seed);
        let element = self.inner.next_element_seed(seed)?;
        if element.is_some() {
            self.take(size_of_value::<T>())?;
        }
        Ok(element)
    }

    fn size_hint(&self) -> Option<usize> {
        self.inner.size_hint()
    }
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for Counted<'_, A> {
    type Error = A::Error;

    fn next_key_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, A::Error> {
        let seed = self.with(seed);
        let key = self.inner.next_key_seed(seed)?;
        if key.is_some() {
            self.take(size_of_value::<T>())?;
        }
        Ok(key)
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<T::Value, A::Error> {
        let seed = self.with(seed);
        let value = self.inner.next_value_seed(seed)?;
        self.take(size_of_value::<T>())?;
        Ok(value)
    }

    fn size_hint(&self) -> Option<usize> {
        self.inner.size_hint()
    }
}

impl<'de, 'b, A: EnumAccess<'de>> EnumAccess<'de> for Counted<'b, A> {
    type Error = A::Error;
    type Variant = Counted<'b, A::Variant>;

    /// The name of a variant takes no memory.
    fn variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<(T::Value, Self::Variant), A::Error> {
        let (value, variant) = self.inner.variant_seed(seed)?;
        Ok((value, Counted { inner: variant, budget: self.budget, free: false }))
    }
}

impl<'de, A: VariantAccess<'de>> VariantAccess<'de> for Counted<'_, A> {
    type Error = A::Error;

    fn unit_variant(self) -> Result<(), A::Error> {
        self.inner.unit_variant()
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, A::Error> {
        let seed = self.with(seed);
        self.inner.newtype_variant_seed(seed)
    }

    fn tuple_variant<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, A::Error> {
        let visitor = Counted { inner: visitor, budget: self.budget, free: true };
        self.inner.tuple_variant(length, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, A::Error> {
        let visitor = Counted { inner: visitor, budget: self.budget, free: true };
        self.inner.struct_variant(fields, visitor)
    }
}

impl<'de, T: DeserializeSeed<'de>> DeserializeSeed<'de> for Counted<'_, T> {
    type Value = T::Value;

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<T::Value, D::Error> {
        let from = self.with(from);
        self.inner.deserialize(from)
    }
}
