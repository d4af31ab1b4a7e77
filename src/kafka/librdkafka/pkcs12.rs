//! Every private key of a PKCS12 store. OpenSSL's `PKCS12_parse`, which the openssl crate wraps, returns only the first.
#![allow(unsafe_code)]

use std::ffi::{c_char, c_int, c_void};

use foreign_types::ForeignType;
use openssl::error::ErrorStack;
use openssl::nid::Nid;
use openssl::pkcs12::Pkcs12;
use openssl::pkey::{PKey, Private};
use openssl_sys as ffi;

unsafe extern "C" {
    fn PKCS12_unpack_authsafes(store: *const ffi::PKCS12) -> *mut ffi::OPENSSL_STACK;
    fn PKCS12_unpack_p7data(safe: *mut c_void) -> *mut ffi::OPENSSL_STACK;
    fn PKCS12_SAFEBAG_get_nid(bag: *const c_void) -> c_int;
    fn PKCS12_SAFEBAG_free(bag: *mut c_void);
    fn PKCS12_decrypt_skey(bag: *const c_void, password: *const c_char, length: c_int)
    -> *mut ffi::PKCS8_PRIV_KEY_INFO;
}

/// The encrypted keys that the password opens, in the order of the store.
pub(crate) fn pkcs12_keys(store: &Pkcs12, password: &str) -> Vec<PKey<Private>> {
    let mut keys = Vec::new();
    let Ok(length) = c_int::try_from(password.len()) else { return keys };
    // SAFETY: each call returns NULL or an object that we own. Each object is freed once, after its last use, except the
    // key, which `PKey` takes. `store` and `password` outlive the calls.
    unsafe {
        for safe in into_items(PKCS12_unpack_authsafes(store.as_ptr())) {
            for bag in into_items(PKCS12_unpack_p7data(safe)) {
                if PKCS12_SAFEBAG_get_nid(bag) == Nid::PKCS8SHROUDEDKEYBAG.as_raw() {
                    let info = PKCS12_decrypt_skey(bag, password.as_ptr().cast(), length);
                    if !info.is_null() {
                        let key = ffi::EVP_PKCS82PKEY(info);
                        ffi::PKCS8_PRIV_KEY_INFO_free(info);
                        keys.extend((!key.is_null()).then(|| PKey::from_ptr(key)));
                    }
                }
                PKCS12_SAFEBAG_free(bag);
            }
            ffi::PKCS7_free(safe.cast());
        }
    }
    // The encrypted safe with the certificates has left an error in this thread's queue.
    drop(ErrorStack::get());
    keys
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
