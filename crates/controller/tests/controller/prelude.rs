//! The names that most of the controller's tests use.

pub(crate) use faultscope_catalogue::LABS;
pub(crate) use faultscope_controller::activities::STEP_BY_STEP;
pub(crate) use faultscope_controller::figure::FigurePress;
pub(crate) use faultscope_controller::headless::{Page, Screen};
pub(crate) use faultscope_controller::intent::{Intent, LessonIntent, Selection};
pub(crate) use faultscope_controller::{Environment, Input};
pub(crate) use faultscope_core::NodeId;
pub(crate) use faultscope_framework::run::session::Session;
pub(crate) use faultscope_lab::Lab;
pub(crate) use faultscope_lab::i18n::Lang;
pub(crate) use faultscope_sim::Action;

pub(crate) use crate::driver::{PageExt, lesson_link, lessons_of, link_at, reduced_motion};
pub(crate) use crate::narrator::NarratedPage;
pub(crate) use crate::screen::ScreenExt;

/// Returns whether a slow test that sweeps over the labs includes the lab with this id.
///
/// `FAULTSCOPE_SWEEP_LABS=raft,ring` chooses the labs, and the default is all. Each tier of CI sweeps its own.
pub(crate) fn is_swept(lab_id: &str) -> bool {
    let Ok(chosen) = std::env::var("FAULTSCOPE_SWEEP_LABS") else { return true };
    for id in chosen.split(',') {
        assert!(
            faultscope_catalogue::lab(id).is_some(),
            "FAULTSCOPE_SWEEP_LABS names the unknown lab {id:?}"
        );
    }
    chosen.split(',').any(|id| id == lab_id)
}

/// Returns the lab on which behaviour is tested that does not depend on the lab.
pub(crate) fn raft() -> &'static Lab {
    faultscope_catalogue::lab("raft").expect("the catalogue should contain Raft")
}
