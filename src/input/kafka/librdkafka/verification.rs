//! Java's rules for a broker's certificate, for the TLS contexts of both clients:
//!
//! - Every certificate of a trust store is an anchor: also an intermediate, or the broker's own.
//! - The common name counts as a host name if the certificate has no DNS name (RFC 2818). OpenSSL 4 either always or
//!   never looks at it, so the choice is made for each certificate.
#![allow(unsafe_code)]

use std::cell::Cell;
use std::ffi::{c_int, c_long, c_void};
use std::ptr;
use std::sync::Once;

use foreign_types::ForeignTypeRef;
use openssl::ssl::SslContextBuilder;
use openssl::x509::X509Ref;
use openssl_sys as ffi;

const CRYPTO_EX_INDEX_SSL_CTX: c_int = 1;

type Verify = unsafe extern "C" fn(*mut ffi::X509_STORE_CTX, *mut c_void) -> c_int;
type OnNewObject = unsafe extern "C" fn(*mut c_void, *mut c_void, *mut c_void, c_int, c_long, *mut c_void);

// Public functions of OpenSSL that its crates do not expose.
unsafe extern "C" {
    fn SSL_CTX_set_cert_verify_callback(context: *mut ffi::SSL_CTX, verify: Verify, argument: *mut c_void);
    fn X509_STORE_CTX_get0_cert(check: *const ffi::X509_STORE_CTX) -> *mut ffi::X509;
    fn X509_STORE_CTX_get0_param(check: *const ffi::X509_STORE_CTX) -> *mut ffi::X509_VERIFY_PARAM;
    fn CRYPTO_get_ex_new_index(
        class: c_int,
        number: c_long,
        pointer: *mut c_void,
        on_new: OnNewObject,
        on_copy: *const c_void,
        on_free: *const c_void,
    ) -> c_int;
}

thread_local! {
    static IS_CREATING_CLIENT: Cell<bool> = const { Cell::new(false) };
}

/// Applies the rules to a context of the native client.
pub(in crate::input::kafka) fn use_java_rules(context: &mut SslContextBuilder) {
    // SAFETY: the context is alive, and `verify` ignores its argument.
    unsafe { SSL_CTX_set_cert_verify_callback(context.as_ptr(), verify, ptr::null_mut()) };
}

/// Applies the rules to a client of librdkafka or of HTTPS, which hides its context. OpenSSL reports each new context, and only
/// those that this thread creates during `create` are changed.
pub(in crate::input::kafka) fn with_java_rules<T>(create: impl FnOnce() -> T) -> T {
    unsafe extern "C" fn on_new(
        context: *mut c_void,
        _: *mut c_void,
        _: *mut c_void,
        _: c_int,
        _: c_long,
        _: *mut c_void,
    ) {
        if IS_CREATING_CLIENT.get() {
            // SAFETY: `SSL_CTX_new` passes its context, and does not write the callback's fields afterwards.
            unsafe { SSL_CTX_set_cert_verify_callback(context.cast(), verify, ptr::null_mut()) };
        }
    }
    static REGISTER: Once = Once::new();
    REGISTER.call_once(|| {
        openssl::init();
        // SAFETY: `on_new` has the signature of `CRYPTO_EX_new`, and the other callbacks may be NULL.
        unsafe {
            CRYPTO_get_ex_new_index(CRYPTO_EX_INDEX_SSL_CTX, 0, ptr::null_mut(), on_new, ptr::null(), ptr::null());
        }
    });
    IS_CREATING_CLIENT.set(true);
    let created = create();
    IS_CREATING_CLIENT.set(false);
    created
}

/// Sets two flags, and leaves the verification itself to OpenSSL.
unsafe extern "C" fn verify(check: *mut ffi::X509_STORE_CTX, _: *mut c_void) -> c_int {
    // SAFETY: OpenSSL passes an initialised check, which owns its parameters and outlives the borrowed certificate.
    unsafe {
        let (certificate, parameters) = (X509_STORE_CTX_get0_cert(check), X509_STORE_CTX_get0_param(check));
        ffi::X509_VERIFY_PARAM_set_flags(parameters, ffi::X509_V_FLAG_PARTIAL_CHAIN);
        if !certificate.is_null() && !has_dns_name(X509Ref::from_ptr(certificate)) {
            ffi::X509_VERIFY_PARAM_set_hostflags(parameters, ffi::X509_CHECK_FLAG_ALWAYS_CHECK_SUBJECT);
        }
        // A negative result is an internal error, which the handshake would take for success.
        ffi::X509_verify_cert(check).max(0)
    }
}

fn has_dns_name(certificate: &X509Ref) -> bool {
    let names = certificate.subject_alt_names();
    // SAFETY: each name is alive. `dnsname()` would overlook one that is not UTF-8.
    names.iter().flatten().any(|name| unsafe { (*name.as_ptr()).type_ } == ffi::GEN_DNS)
}
