//! As much of AMF0 as the commands of a publisher need.

const NUMBER: u8 = 0;
const BOOLEAN: u8 = 1;
const STRING: u8 = 2;
const OBJECT: u8 = 3;
const NULL: u8 = 5;
const UNDEFINED: u8 = 6;
const ECMA_ARRAY: u8 = 8;
const OBJECT_END: [u8; 3] = [0, 0, 9];
const STRICT_ARRAY: u8 = 10;
const DEPTH_MAX: u8 = 8;

#[derive(Debug, Clone, PartialEq)]
pub(super) enum AmfValue {
    Number(f64),
    Text(String),
    Object(Vec<(String, AmfValue)>),
    /// Also stands for values that no command here looks at.
    Null,
}

impl AmfValue {
    pub(super) fn text(text: &str) -> Self {
        Self::Text(text.to_owned())
    }

    pub(super) fn write(&self, out: &mut Vec<u8>) {
        match self {
            Self::Number(number) => {
                out.push(NUMBER);
                out.extend(number.to_be_bytes());
            }
            Self::Text(text) => {
                out.push(STRING);
                write_text(text, out);
            }
            Self::Object(fields) => {
                out.push(OBJECT);
                for (name, value) in fields {
                    write_text(name, out);
                    value.write(out);
                }
                out.extend(OBJECT_END);
            }
            Self::Null => out.push(NULL),
        }
    }
}

fn write_text(text: &str, out: &mut Vec<u8>) {
    out.extend((text.len() as u16).to_be_bytes());
    out.extend(text.as_bytes());
}

/// The values up to the first that cannot be read.
pub(super) fn values(mut bytes: &[u8]) -> Vec<AmfValue> {
    std::iter::from_fn(|| value(&mut bytes, 0)).collect()
}

fn take<const N: usize>(rest: &mut &[u8]) -> Option<[u8; N]> {
    rest.split_off(..N)?.try_into().ok()
}

fn text(rest: &mut &[u8]) -> Option<String> {
    let length = usize::from(u16::from_be_bytes(take(rest)?));
    Some(String::from_utf8_lossy(rest.split_off(..length)?).into_owned())
}

fn value(rest: &mut &[u8], depth: u8) -> Option<AmfValue> {
    let [marker] = take(rest).filter(|_| depth <= DEPTH_MAX)?;
    match marker {
        NUMBER => Some(AmfValue::Number(f64::from_be_bytes(take(rest)?))),
        BOOLEAN => take::<1>(rest).map(|_| AmfValue::Null),
        STRING => text(rest).map(AmfValue::Text),
        NULL | UNDEFINED => Some(AmfValue::Null),
        OBJECT | ECMA_ARRAY => {
            if marker == ECMA_ARRAY {
                take::<4>(rest)?;
            }
            let mut fields = Vec::new();
            while !rest.starts_with(&OBJECT_END) {
                fields.push((text(rest)?, value(rest, depth + 1)?));
            }
            take::<3>(rest).map(|_| AmfValue::Object(fields))
        }
        STRICT_ARRAY => {
            let count = u32::from_be_bytes(take(rest)?);
            (0..count).try_for_each(|_| value(rest, depth + 1).map(drop))?;
            Some(AmfValue::Null)
        }
        _ => None,
    }
}
