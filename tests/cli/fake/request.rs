//! Decodes session requests, and describes them for the query log.

use std::fmt;

use kubectl_zk::testing::Acl;
use kubectl_zk::testing::Decoder;
use kubectl_zk::testing::Malformed;

/// A session request. The fields that its kind lacks are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) xid: i32,
    pub(crate) opcode: i32,
    pub(crate) kind: &'static str,
    /// For a `reconfig`, this is `LIST|VERSION`.
    pub(crate) path: String,
    pub(crate) data: Option<Vec<u8>>,
    pub(crate) acl: Vec<Acl>,
    pub(crate) version: i32,
    /// The mode of a new znode or watch.
    pub(crate) mode: i32,
    pub(crate) ttl: i64,
    /// The operations of a `multi`.
    pub(crate) parts: Vec<Self>,
    /// The length of the frame.
    pub(crate) size: usize,
}

impl Request {
    pub(crate) fn read(body: &[u8]) -> Self {
        let mut fields = Decoder::new(body);
        let (xid, opcode) = (fields.int().unwrap(), fields.int().unwrap());
        let request = Self::decode(opcode, &mut fields).unwrap();
        assert!(fields.is_empty(), "bytes follow the request {request}");
        Self {
            xid,
            size: body.len(),
            ..request
        }
    }

    fn decode(opcode: i32, fields: &mut Decoder<'_>) -> Result<Self, Malformed> {
        let (kind, layout) = match opcode {
            1 | 15 | 19 => ("create", "path data acl mode"),
            2 => ("delete", "path version"),
            3 => ("exists", "path watch"),
            4 => ("get", "path watch"),
            5 => ("set", "path data version"),
            6 => ("acl", "path"),
            7 => ("setacl", "path acl version"),
            9 => ("sync", "path"),
            11 => ("ping", ""),
            12 => ("children", "path watch"),
            14 => ("multi", "parts"),
            16 => ("reconfig", "change"),
            21 => ("create", "path data acl mode ttl"),
            100 => ("auth", "mode scheme data"),
            102 => ("sasl", "data"),
            104 => ("descendants", "path"),
            106 => ("watch", "path mode"),
            107 => ("whoami", ""),
            -11 => ("close", ""),
            other => return Err(Malformed::Kind(other)),
        };
        let mut request = Self {
            opcode,
            kind,
            ..Self::default()
        };
        for field in layout.split_whitespace() {
            request.read_field(field, fields)?;
        }
        Ok(request)
    }

    fn read_field(&mut self, field: &str, fields: &mut Decoder<'_>) -> Result<(), Malformed> {
        match field {
            "path" => self.path = string(fields)?,
            "data" => self.data = fields.buffer()?.map(<[u8]>::to_vec),
            "version" => self.version = fields.int()?,
            "mode" => self.mode = fields.int()?,
            "ttl" => self.ttl = fields.long()?,
            "watch" => assert!(!fields.bool()?),
            "scheme" => assert_eq!(string(fields)?, "digest"),
            "acl" => {
                for _ in 0..fields.int()? {
                    self.acl.push(Acl {
                        perms: fields.int()?,
                        scheme: string(fields)?,
                        id: string(fields)?,
                    });
                }
            }
            "parts" => {
                while let (opcode, false, _) = (fields.int()?, fields.bool()?, fields.int()?) {
                    self.parts.push(Self::decode(opcode, fields)?);
                }
            }
            "change" => {
                let (joining, leaving, list) = (string(fields)?, string(fields)?, string(fields)?);
                assert_eq!(joining + &leaving, "", "a reconfiguration is incremental");
                self.path = format!("{list}|{}", fields.long()?);
            }
            other => panic!("no request has the field {other}"),
        }
        Ok(())
    }

    pub(crate) fn text(&self) -> String {
        String::from_utf8_lossy(self.data.as_deref().unwrap_or_default()).into_owned()
    }
}

fn string(fields: &mut Decoder<'_>) -> Result<String, Malformed> {
    Ok(fields.ustring()?.unwrap_or_default().to_owned())
}

/// `create /a`. A `multi` has one line per operation: `create /a=DATA`, `set /a=DATA`, `delete /a`.
impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind)?;
        if !self.path.is_empty() {
            write!(f, " {}", self.path)?;
        }
        for (index, part) in self.parts.iter().enumerate() {
            write!(f, "{}{part}", if index == 0 { ' ' } else { '\n' })?;
            if part.kind != "delete" {
                write!(f, "={}", part.text())?;
            }
        }
        Ok(())
    }
}
