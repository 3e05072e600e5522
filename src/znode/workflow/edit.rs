//! `znode edit`: opens a znode's data in an editor, and writes it back at the version that was read.

use std::io;
use std::io::Write as _;
use std::path::Path;
use std::path::PathBuf;

use tempfile::TempPath;
use tokio::process::Command;

use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::flags::file_argument;
use crate::text::shell::quote;
use crate::text::text;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::errors::Action;
use crate::znode::workflow::guards;
use crate::znode::workflow::local_files;
use crate::znode::workflow::write;
use crate::zookeeper::error::Code;
use crate::zookeeper::message::stat_and_acl::Stat;

/// Returns the new `Stat`, or `None` if the user changed nothing.
pub(crate) async fn run(
    client: &mut ZnodeClient<'_>,
    path: &ZnodePath,
) -> Result<Option<Stat>, Error> {
    guards::refuse_reserved(path)?;
    let (original, stat) = client.data(path).await?;
    let original = original.unwrap_or_default();
    if str::from_utf8(&original).is_err() || original.contains(&0) {
        let error = Error::new(
            Kind::Refused,
            format!(
                "the data of znode {:?} is not text, and an editor could damage it",
                path.as_str()
            ),
        );
        return Err(error.hint(text!(
            "to save it for another tool: {} > data.bin",
            client.command("get", path)
        )));
    }
    client.close().await;

    let file = temporary_file(path, &original)
        .map_err(|why| file_argument::write_error(&std::env::temp_dir(), why))?;
    let editor_result = client.while_waiting(run_editor(&file)).await;
    let saved = local_files::read(&file)?;
    let edited = without_added_newline(&original, &saved);
    if edited == original {
        editor_result?;
        return Ok(None);
    }
    if edited.is_empty() {
        return Err(Error::new(
            Kind::Refused,
            "the saved file is empty, so nothing was written",
        )
        .hint(text!(
            "to store empty data: {} {}",
            client.command("set", path),
            quote("")
        )));
    }
    let written = async {
        editor_result?;
        // A znode that was deleted and created again can have the same version.
        if client.stat(path).await?.mzxid != stat.mzxid {
            return Err(client
                .error(Action::Write, path, Code::BadVersion.into())
                .await);
        }
        write::store(client, path, Some(edited), stat.version).await
    };
    match written.await {
        Ok(stat) => Ok(Some(stat)),
        Err(error) => Err(match keep(file, edited.len()) {
            Ok(kept) => error.hint(text!(
                "your changes are kept in a file; to store them regardless: {} -f {}",
                client.command("set", path),
                quote(&kept.to_string_lossy())
            )),
            Err(_) => error,
        }),
    }
}

/// Keeps the znode's extension, by which editors choose their syntax.
fn temporary_file(path: &ZnodePath, data: &[u8]) -> io::Result<TempPath> {
    let extension = path
        .name()
        .rsplit_once('.')
        .map(|(_, it)| it)
        .filter(|it| it.len() < 16 && it.chars().all(|c| c.is_ascii_alphanumeric()));
    let mut file = tempfile::Builder::new()
        .prefix("kubectl-zk-edit-")
        .suffix(&format!(".{}", extension.unwrap_or("txt")))
        .tempfile()?;
    file.write_all(data)?;
    Ok(file.into_temp_path())
}

/// As with kubectl, the variable may hold a command with arguments.
async fn run_editor(file: &Path) -> Result<(), Error> {
    let configured = ["KUBE_EDITOR", "EDITOR"]
        .into_iter()
        .find_map(|name| std::env::var(name).ok().filter(|it| !it.trim().is_empty()));
    let editor = configured
        .as_deref()
        .unwrap_or(if cfg!(windows) { "notepad" } else { "vi" });
    let why = match editor_command(editor, file).status().await {
        Ok(status) if status.success() => return Ok(()),
        Ok(status) => status.to_string(),
        Err(error) => error.to_string(),
    };
    Err(Error::new(
        Kind::Internal,
        format!("the editor {editor:?} failed, so nothing was written"),
    )
    .caused_by(why)
    .hint("KUBE_EDITOR or EDITOR selects the editor"))
}

#[cfg(not(windows))]
fn editor_command(editor: &str, file: &Path) -> Command {
    let mut command = Command::new("sh");
    // dash would end with a Ctrl-C that the editor has handled.
    let script = format!("trap : INT; {editor} \"$1\"");
    command.args(["-c", &script, "sh"]).arg(file);
    command
}

/// cmd does not understand escaped quotes. With `/S`, it removes the outer ones and keeps the rest.
#[cfg(windows)]
fn editor_command(editor: &str, file: &Path) -> Command {
    let mut command = Command::new("cmd");
    command.raw_arg(format!(r#"/S /C "{editor} "{}"""#, file.display()));
    command
}

/// Most editors end a file with LF or CRLF, which would break a value such as a number.
fn without_added_newline<'a>(original: &[u8], edited: &'a [u8]) -> &'a [u8] {
    let Some(line) = edited
        .strip_suffix(b"\n")
        .filter(|_| !original.ends_with(b"\n"))
    else {
        return edited;
    };
    line.strip_suffix(b"\r")
        .filter(|_| !original.ends_with(b"\r"))
        .unwrap_or(line)
}

/// Keeps the file, without a newline that the editor added.
fn keep(file: TempPath, size: usize) -> io::Result<PathBuf> {
    let path = file.keep()?;
    std::fs::OpenOptions::new()
        .write(true)
        .open(&path)?
        .set_len(size as u64)?;
    Ok(path)
}

#[cfg(test)]
mod tests;
