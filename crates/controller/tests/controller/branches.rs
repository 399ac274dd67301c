//! Branches: creating, switching, renaming and deleting them, and keeping them across runs.

use faultscope_controller::intent::BranchIntent;
use faultscope_controller::view::timeline::marks;
use faultscope_controller::view::timeline::scale::Scale;

use crate::prelude::*;

/// Opens a run in its past and crashes its first node.
fn open_and_fork(lab: &Lab) -> Page {
    let mut page = Page::open(&link_at(lab, 60));
    page.key("n");
    page.key("c");
    page
}

fn branch_count(page: &Page) -> usize {
    page.session().branches().len()
}

#[test]
fn acting_in_the_past_creates_branch() {
    for lab in LABS {
        let mut page = open_and_fork(lab);
        assert!(page.url().contains("crash."), "{}", page.url());
        let ids: Vec<_> = page.session().branches().iter().map(|branch| branch.id).collect();
        let [original, fork] = ids[..] else { panic!("{}: {} branches", lab.id, ids.len()) };
        assert_eq!(page.session().current_branch(), fork);
        assert_eq!(
            marks::branches(&page.session(), &Scale::new(page.session().end_us(), 0.0, 900.0), Lang::En)
                .len(),
            1
        );
        assert!(page.session().branch_spec(original).unwrap().actions.is_empty());

        page.send(Intent::Branch(BranchIntent::Switch(original)));
        assert!(!page.url().contains("crash."), "{}", page.url());
        assert_eq!(page.session().step(), 60, "{}", lab.id);
        page.send(Intent::Branch(BranchIntent::Rename(fork, "without n1".to_owned())));
        assert_eq!(page.session().branch(fork).unwrap().title(Lang::En.into()), "without n1");
        page.send(Intent::Branch(BranchIntent::Delete(fork)));
        assert_eq!(branch_count(&page), 1, "{}", lab.id);
        page.key("u");
        assert_eq!(branch_count(&page), 2, "{}", lab.id);
    }
}

#[test]
fn branches_survive_variant_change_and_reload() {
    for lab in LABS {
        let (mut page, other) = (open_and_fork(lab), lab.variants[1].info().id);
        page.send(Intent::Variant(other));
        assert_eq!((page.session().variant().info().id, branch_count(&page)), (other, 2), "{}", lab.id);
        page.reload();
        assert_eq!((page.session().variant().info().id, branch_count(&page)), (other, 2), "{}", lab.id);
    }
}
