//! The entries of a PKCS12 store. OpenSSL's `PKCS12_parse`, which the openssl crate wraps, returns only the first key,
//! and does not say which certificates are marked as trusted.
#![allow(unsafe_code)]

use std::ffi::{c_char, c_int, c_void};
use std::ptr;

use foreign_types::ForeignType;
use openssl::asn1::Asn1Object;
use openssl::error::ErrorStack;
use openssl::nid::Nid;
use openssl::pkcs12::Pkcs12;
use openssl::pkey::{PKey, Private};
use openssl::x509::X509;
use openssl_sys as ffi;

/// The attribute with which Java marks a `trustedCertEntry`.
const TRUSTED_KEY_USAGE: &str = "2.16.840.1.113894.746875.1.1";

unsafe extern "C" {
    fn PKCS12_unpack_authsafes(store: *const ffi::PKCS12) -> *mut ffi::OPENSSL_STACK;
    fn PKCS12_unpack_p7data(safe: *mut c_void) -> *mut ffi::OPENSSL_STACK;
    fn PKCS12_unpack_p7encdata(safe: *mut c_void, password: *const c_char, length: c_int) -> *mut ffi::OPENSSL_STACK;
    fn PKCS12_SAFEBAG_get_nid(bag: *const c_void) -> c_int;
    fn PKCS12_SAFEBAG_get0_attrs(bag: *const c_void) -> *const c_void;
    fn X509at_get_attr_by_OBJ(attributes: *const c_void, name: *const ffi::ASN1_OBJECT, after: c_int) -> c_int;
    fn PKCS12_SAFEBAG_get1_cert(bag: *const c_void) -> *mut ffi::X509;
    fn PKCS12_SAFEBAG_free(bag: *mut c_void);
    fn PKCS12_decrypt_skey(bag: *const c_void, password: *const c_char, length: c_int)
    -> *mut ffi::PKCS8_PRIV_KEY_INFO;
}

/// What a password opens, in the order of the store.
#[derive(Default)]
pub(crate) struct Pkcs12Entries {
    /// The encrypted keys.
    pub keys: Vec<PKey<Private>>,
    /// The certificates that are marked as trusted.
    pub trusted: Vec<X509>,
}

pub(crate) fn pkcs12_entries(store: &Pkcs12, password: &str) -> Result<Pkcs12Entries, ErrorStack> {
    let (mut entries, mark) = (Pkcs12Entries::default(), Asn1Object::from_str(TRUSTED_KEY_USAGE)?);
    let Ok(length) = c_int::try_from(password.len()) else { return Ok(entries) };
    let password = password.as_ptr().cast();
    // SAFETY: except for `get0`, each call returns NULL or an object that we own. Each object is freed once, after its
    // last use, or is taken by `PKey` or `X509`. `store`, `password` and `mark` outlive the calls.
    unsafe {
        for safe in into_items(PKCS12_unpack_authsafes(store.as_ptr())) {
            let mut bags = PKCS12_unpack_p7data(safe);
            // PKCS12 tells an empty password from none.
            for (password, length) in [(password, length), (ptr::null(), 0)] {
                if bags.is_null() {
                    bags = PKCS12_unpack_p7encdata(safe, password, length);
                }
            }
            for bag in into_items(bags) {
                if PKCS12_SAFEBAG_get_nid(bag) == Nid::PKCS8SHROUDEDKEYBAG.as_raw() {
                    let info = PKCS12_decrypt_skey(bag, password, length);
                    if !info.is_null() {
                        let key = ffi::EVP_PKCS82PKEY(info);
                        ffi::PKCS8_PRIV_KEY_INFO_free(info);
                        entries.keys.extend((!key.is_null()).then(|| PKey::from_ptr(key)));
                    }
                } else if X509at_get_attr_by_OBJ(PKCS12_SAFEBAG_get0_attrs(bag), mark.as_ptr(), -1) >= 0 {
                    let certificate = PKCS12_SAFEBAG_get1_cert(bag);
                    entries.trusted.extend((!certificate.is_null()).then(|| X509::from_ptr(certificate)));
                }
                PKCS12_SAFEBAG_free(bag);
            }
            ffi::PKCS7_free(safe.cast());
        }
    }
    // Each encrypted safe has left an error in this thread's queue.
    drop(ErrorStack::get());
    Ok(entries)
}

/// Frees a stack and returns its items.
///
/// # Safety
/// `stack` is NULL, or a stack that the caller owns.
unsafe fn into_items(stack: *mut ffi::OPENSSL_STACK) -> Vec<*mut c_void> {
    // SAFETY: the indexes are in range. For NULL, the length is -1 and freeing does nothing.
    unsafe {
        let items = (0..ffi::OPENSSL_sk_num(stack)).map(|index| ffi::OPENSSL_sk_value(stack, index)).collect();
        ffi::OPENSSL_sk_free(stack);
        items
    }
}
