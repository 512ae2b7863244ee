//! The cryptography of every WebRTC session: the system's OpenSSL, except for AES-GCM. OpenSSL 3
//! looks parameters up by name for each packet, which takes longer than ring needs for all of it.

use std::sync::Arc;

use ring::aead::{AES_128_GCM, AES_256_GCM, Aad, Algorithm, LessSafeKey, Nonce, Tag, UnboundKey};
use str0m::crypto::{
    AeadAes128GcmCipher, AeadAes256GcmCipher, CryptoError, CryptoProvider, SrtpProvider,
    SupportedAeadAes128Gcm, SupportedAeadAes256Gcm, SupportedAes128CmSha1_80, from_feature_flags,
};

const TAG_BYTES: usize = 16;
type Iv = [u8; 12];

pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(CryptoProvider { srtp_provider: &RingSrtp, ..from_feature_flags() })
}

#[derive(Debug)]
struct RingSrtp;

impl SrtpProvider for RingSrtp {
    fn aes_128_cm_sha1_80(&self) -> &'static dyn SupportedAes128CmSha1_80 {
        from_feature_flags().srtp_provider.aes_128_cm_sha1_80()
    }

    fn aead_aes_128_gcm(&self) -> &'static dyn SupportedAeadAes128Gcm {
        &Self
    }

    fn aead_aes_256_gcm(&self) -> &'static dyn SupportedAeadAes256Gcm {
        &Self
    }

    fn srtp_aes_128_ecb_round(&self, key: &[u8], input: &[u8], output: &mut [u8]) {
        from_feature_flags().srtp_provider.srtp_aes_128_ecb_round(key, input, output);
    }

    fn srtp_aes_256_ecb_round(&self, key: &[u8], input: &[u8], output: &mut [u8]) {
        from_feature_flags().srtp_provider.srtp_aes_256_ecb_round(key, input, output);
    }
}

impl SupportedAeadAes128Gcm for RingSrtp {
    fn create_cipher(&self, key: [u8; 16], _encrypt: bool) -> Box<dyn AeadAes128GcmCipher> {
        Box::new(GcmKey::new(&AES_128_GCM, &key))
    }
}

impl SupportedAeadAes256Gcm for RingSrtp {
    fn create_cipher(&self, key: [u8; 32], _encrypt: bool) -> Box<dyn AeadAes256GcmCipher> {
        Box::new(GcmKey::new(&AES_256_GCM, &key))
    }
}

/// SRTP makes each IV unique (RFC 7714 §8.1). A key of the wrong length seals and opens nothing.
#[derive(Debug)]
struct GcmKey(Option<LessSafeKey>);

impl GcmKey {
    fn new(algorithm: &'static Algorithm, key: &[u8]) -> Self {
        Self(UnboundKey::new(algorithm, key).ok().map(LessSafeKey::new))
    }

    fn seal(&self, iv: &Iv, aad: &[u8], input: &[u8], output: &mut [u8]) -> Option<()> {
        let (text, rest) = output.split_at_mut_checked(input.len())?;
        text.copy_from_slice(input);
        let nonce = Nonce::assume_unique_for_key(*iv);
        let tag = self.0.as_ref()?.seal_in_place_separate_tag(nonce, Aad::from(aad), text).ok()?;
        rest.get_mut(..TAG_BYTES)?.copy_from_slice(tag.as_ref());
        Some(())
    }

    fn open(&self, iv: &Iv, aads: &[&[u8]], input: &[u8], output: &mut [u8]) -> Option<usize> {
        let (sealed, tag) = input.split_last_chunk::<TAG_BYTES>()?;
        let text = output.get_mut(..sealed.len())?;
        text.copy_from_slice(sealed);
        let (nonce, aad) = (Nonce::assume_unique_for_key(*iv), Aad::from(aads.concat()));
        let key = self.0.as_ref()?;
        key.open_in_place_separate_tag(nonce, aad, Tag::from(*tag), text, 0..).ok()?;
        Some(sealed.len())
    }
}

fn failed() -> CryptoError {
    CryptoError::Other("AES-GCM failed".into())
}

/// The library has a trait for each length of key.
macro_rules! cipher {
    ($cipher:ident) => {
        impl $cipher for GcmKey {
            fn encrypt(
                &mut self,
                iv: &Iv,
                aad: &[u8],
                input: &[u8],
                output: &mut [u8],
            ) -> Result<(), CryptoError> {
                self.seal(iv, aad, input, output).ok_or_else(failed)
            }

            fn decrypt(
                &mut self,
                iv: &Iv,
                aads: &[&[u8]],
                input: &[u8],
                output: &mut [u8],
            ) -> Result<usize, CryptoError> {
                self.open(iv, aads, input, output).ok_or_else(failed)
            }
        }
    };
}

cipher!(AeadAes128GcmCipher);
cipher!(AeadAes256GcmCipher);
