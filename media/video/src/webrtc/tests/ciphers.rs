//! Our AES-GCM, judged by OpenSSL's.

use proptest::prelude::*;

use super::*;

macro_rules! agrees_with_openssl {
    ($name:ident, $profile:ident) => {
        proptest! {
            #[test]
            fn $name(
                key: [u8; 32],
                iv: [u8; 12],
                head: [u8; 12],
                text in prop::collection::vec(any::<u8>(), 0..1_200),
                flipped: prop::sample::Index,
            ) {
                let key = *key.first_chunk().unwrap();
                let ours = crypto::provider().srtp_provider.$profile();
                let theirs = str0m::crypto::from_feature_flags().srtp_provider.$profile();
                let [mut sealed, expected] = [ours, theirs].map(|profile| {
                    let mut sealed = vec![0; text.len() + 16];
                    let mut cipher = profile.create_cipher(key, true);
                    cipher.encrypt(&iv, &head, &text, &mut sealed).unwrap();
                    sealed
                });
                prop_assert_eq!(&sealed, &expected);
                let mut cipher = ours.create_cipher(key, false);
                let mut opened = vec![0; text.len()];
                let parts = [&head[..8], &head[8..]];
                let length = cipher.decrypt(&iv, &parts, &sealed, &mut opened).unwrap();
                prop_assert_eq!(&opened[..length], &text[..]);
                prop_assert!(cipher.decrypt(&iv, &parts[..1], &sealed, &mut opened).is_err());
                prop_assert!(cipher.decrypt(&iv, &parts, &sealed[..15], &mut opened).is_err());
                *flipped.get_mut(&mut sealed) ^= 1;
                prop_assert!(cipher.decrypt(&iv, &parts, &sealed, &mut opened).is_err());
            }
        }
    };
}

agrees_with_openssl!(short_keys_seal_as_openssl_does_and_open_nothing_altered, aead_aes_128_gcm);
agrees_with_openssl!(long_keys_seal_as_openssl_does_and_open_nothing_altered, aead_aes_256_gcm);
