//! The state of the *Practice* view: the current question, the student's answer, its replay, and the streaks.
//!
//! A *skill* generates a question from a seed. A link such as `#practice:ring/join/7` names the lab, the skill and the seed, and
//! is parsed into a [`Request`]. Once the lab has loaded, that becomes a [`Round`]. The student fills in a [`Draft`], and
//! checking it updates their [`Streaks`] of right answers.

mod draft;
mod fit;
mod replay;
mod streaks;

use std::rc::Rc;

pub use draft::Draft;
use faultscope_catalogue::skills;
use faultscope_catalogue::{LAB_SUMMARIES, LabSummary};
use faultscope_lab::Lab;
use faultscope_lab::i18n::{excerpt, unknown_name_message};
use faultscope_practice::{PracticeLink, Question, Response, Skill, Text, text};
pub use fit::FittedPicture;
pub use replay::{ReplayPlayer, ReplayStatus, mark_targets};
use serde_json::json;
pub use streaks::{Streak, Streaks};

use crate::strings;

/// The number of seeds from which the page draws. It keeps links short.
const SEED_COUNT: u64 = 1_000_000;

/// What a practice link names. It is known before the lab has loaded.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    /// The lab.
    pub lab: &'static LabSummary,
    /// The skill.
    pub skill: &'static Skill,
    /// The seed, or `None` for a new one.
    pub seed: Option<u64>,
}

impl Request {
    /// Parses a fragment without its `#`. If it names no skill, the first incomplete one is chosen.
    ///
    /// # Errors
    /// Returns a message for the user if the lab or skill is unknown, or the seed is invalid.
    pub fn parse(fragment: &str, streaks: &Streaks) -> Result<Self, Text> {
        let unknown = |template, word: &str, known: Vec<&str>| {
            Text::from_fn(&|lang| unknown_name_message(template, word, &known, lang))
        };
        let link = PracticeLink::parse(fragment)
            .ok_or_else(|| text!(strings::PRACTICE_INVALID_SEED, link = excerpt(fragment)))?;
        let lab = LAB_SUMMARIES.iter().find(|lab| lab.id == link.lab).ok_or_else(|| {
            unknown(
                strings::PRACTICE_UNKNOWN_LAB,
                &link.lab,
                LAB_SUMMARIES.iter().map(|lab| lab.id).collect(),
            )
        })?;
        let skill = match &link.skill {
            Some(id) => faultscope_catalogue::skill(lab.id, id),
            None => streaks.first_incomplete(lab.id).or(skills(lab.id).first()),
        };
        let skill = skill.ok_or_else(|| {
            let known = skills(lab.id).iter().map(|skill| skill.id).collect();
            unknown(strings::PRACTICE_UNKNOWN_SKILL, link.skill.as_deref().unwrap_or_default(), known)
        })?;
        Ok(Self { lab, skill, seed: link.seed })
    }
}

/// One question on the page.
pub struct Round {
    /// The skill's lab.
    pub lab: &'static Lab,
    /// The skill.
    pub skill: &'static Skill,
    /// The question's seed.
    pub seed: u64,
    /// The question.
    pub question: Rc<Question>,
    /// The student's response, once it has been checked.
    pub response: Option<Response>,
    /// Whether the student has answered this question before, so that it does not count.
    pub is_repeat: bool,
}

impl Round {
    /// Generates the requested question of `lab`. If the request has no seed, `random` selects an unanswered
    /// one, whose difficulty rises with the streak.
    ///
    /// # Errors
    /// Returns a message for the user if the skill is defective.
    pub fn new(lab: &'static Lab, request: Request, streaks: &Streaks, random: u32) -> Result<Self, Text> {
        let skill = request.skill;
        let is_answered = |seed| streaks.has_answered(lab.id, skill.id, seed);
        let unanswered = (u64::from(random) % SEED_COUNT..).filter(|seed| !is_answered(*seed));
        let streak = streaks.get(lab.id, skill.id).unwrap_or_default().count;
        let seed = request.seed.or_else(|| skill.choose_seed(lab, unanswered, streak)).unwrap_or_default();
        let question = skill
            .generate(lab, seed)
            .map_err(|error| text!(strings::PRACTICE_NO_QUESTION, reason = error.to_string()))?;
        Ok(Self {
            lab,
            skill,
            seed,
            question: Rc::new(question),
            response: None,
            is_repeat: is_answered(seed),
        })
    }

    /// Returns the link to this question.
    pub fn link(&self) -> PracticeLink {
        PracticeLink::question(self.lab.id, self.skill.id, self.seed)
    }

    /// Returns the link to a new question of one of the lab's skills.
    pub fn link_to(&self, skill: &Skill) -> PracticeLink {
        PracticeLink { skill: Some(skill.id.to_owned()), seed: None, ..self.link() }
    }

    /// Takes the student's first response and counts it.
    pub fn check(&mut self, response: Response, streaks: &mut Streaks) {
        if self.response.is_none() {
            let is_correct = self.question.answer.accepts(&response);
            self.is_repeat = !streaks.record(self.lab.id, self.skill.id, self.seed, is_correct);
            self.response = Some(response);
        }
    }

    /// Returns the fragment to open for a command from an embedding page, or `None` if nothing changes.
    ///
    /// # Errors
    /// Returns a message if the command applies only to runs.
    pub fn follow_command(&self, command: &str) -> Result<Option<String>, Text> {
        let words: Vec<&str> = command.split(' ').collect();
        match words[..] {
            ["play" | "pause"] => Ok(None),
            ["next" | "reset"] => Ok(Some(self.link_to(self.skill).to_string())),
            ["restore", link, ..] => Ok(Some(link.to_owned())),
            _ => Err(text!(strings::PRACTICE_INVALID_COMMAND, command)),
        }
    }

    /// Returns the state for an embedding page, in the format of [`script_api::state`](crate::script_api::state).
    /// The embed has ended once the skill is complete.
    pub fn embed_state(&self, streaks: &Streaks) -> String {
        json!({
            "run": self.link().to_string(),
            "step": 0,
            "timeUs": 0,
            "paused": true,
            "ended": streaks.is_complete(self.lab.id, self.skill.id),
            "speed": null,
            "verdicts": [],
            "lesson": null,
        })
        .to_string()
    }
}
