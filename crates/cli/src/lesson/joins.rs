//! Finds a server that `join` starts but no command adds to the cluster, so that nothing happens.
//!
//! The page does not reject this, because a reader can still give the command.

use faultscope_catalogue as catalogue;
use faultscope_core::NodeId;
use faultscope_lab::schema::CommandTarget;
use faultscope_lesson::Lesson;
use faultscope_markdown::BlockContent;
use faultscope_sim::Action;

use crate::prelude::*;

/// Rejects a lesson or run with such a server. Any other mistake is reported when it is read or played.
pub(super) fn check(content: &BlockContent) -> Result<(), CliError> {
    let found = match content {
        BlockContent::Run(link) => {
            catalogue::open(link).ok().as_ref().and_then(find_in_run).map(|it| (format!("#{link}"), it))
        }
        BlockContent::Figure(figure) => {
            find_in_run(&figure.start).map(|it| (format!("#{}", figure.start.link()), it))
        }
        BlockContent::Setup(..) | BlockContent::Experiment(_) => None,
        BlockContent::Lesson { name, source } => find_in_lesson(source).map(|(node, command)| {
            let before = source.lines().take_while(|line| !line.contains(&format!("join.{node}")));
            (format!("{name}: line {}", before.count() + 1), (node, command))
        }),
    };
    let Some((place, (node, command))) = found else { return Ok(()) };
    Err(CliError::Input(format!(
        "{place}: join.{node} only starts the server; to add it to the cluster, follow it with the action do.{node}.{command}"
    )))
}

/// Checks the end of each run, unless an exercise there leaves the command to the reader.
fn find_in_lesson(source: &str) -> Option<(NodeId, &'static str)> {
    let lesson = Lesson::parse(source).ok().filter(|_| source.contains("join."))?;
    let (mut session, mut player) = catalogue::start_lesson(&lesson).ok()?;
    for (index, step) in lesson.steps.iter().enumerate() {
        player.next(&mut session).ok()?;
        let ends_run = lesson.steps.get(index + 1).is_none_or(|next| next.run.is_some());
        if ends_run
            && step.goal.is_none()
            && let Some(found) = find_in_run(&session)
        {
            return Some(found);
        }
    }
    None
}

/// Returns the first new server that no command involves, and the command that would add it.
fn find_in_run(session: &Session) -> Option<(NodeId, &'static str)> {
    let command = session.variant().commands().iter().find(|it| it.target == CommandTarget::JoiningServer)?;
    let actions = || session.run().actions().iter().map(|scheduled| &scheduled.action);
    let involves = |action: &Action, server: NodeId| match action {
        Action::Command { node, tokens } => *node == server || tokens.contains(&server.to_string()),
        _ => false,
    };
    actions().find_map(|action| match *action {
        Action::Join(server) if !actions().any(|other| involves(other, server)) => {
            Some((server, command.name))
        }
        _ => None,
    })
}
