//! A drop-down menu that closes on selection, on Escape, or when a click or the focus lands outside it.

use gloo::events::EventListener;
use web_sys::Node;

use crate::prelude::*;

/// Properties of [`Menu`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct MenuProps {
    /// The button's content.
    pub trigger: Html,
    /// Extra CSS classes.
    #[prop_or_default]
    pub class: Classes,
    /// The button's accessible name, if its content is not enough.
    #[prop_or_default]
    pub name: Option<AttrValue>,
    /// The menu items.
    pub children: Html,
}

/// A button that opens a list below it.
#[component]
pub(crate) fn Menu(props: &MenuProps) -> Html {
    let is_open = use_state(|| false);
    let container = use_node_ref();
    use_close_on_outside_click(&container, &is_open);
    let toggle = callback!([is_open], move |_: MouseEvent| is_open.set(!*is_open));
    let on_choose = callback!([is_open, container], move |event: MouseEvent| {
        // Clicks on the padding between items do not close the menu, nor do those on an item that cycles.
        let target = event.target_dyn_into::<Element>();
        if target
            .is_some_and(|target| target.closest("button:not([data-keeps-menu]), a").ok().flatten().is_some())
        {
            is_open.set(false);
            focus_button(&container);
        }
    });
    let onkeydown = callback!([is_open, container], move |event: KeyboardEvent| {
        if event.key() == "Escape" && *is_open {
            event.stop_propagation();
            is_open.set(false);
            focus_button(&container);
        }
    });
    let onfocusout = callback!([is_open, container], move |event: FocusEvent| {
        let next = event.related_target().and_then(|next| next.dyn_into::<Node>().ok());
        if next.is_some_and(|next| !is_within(&container, &next)) {
            is_open.set(false);
        }
    });
    html! {
        <div class={classes!("menu", props.class.clone())} ref={container} {onkeydown} {onfocusout}>
            <button type="button" class="menu-trigger" onclick={toggle} aria-expanded={is_open.to_string()}
                aria-label={props.name.clone()}>{ props.trigger.clone() }</button>
            if *is_open { <div class="list" onclick={on_choose}>{ props.children.clone() }</div> }
        </div>
    }
}

fn is_within(container: &NodeRef, node: &Node) -> bool {
    container.cast::<Element>().is_some_and(|container| container.contains(Some(node)))
}

fn focus_button(container: &NodeRef) {
    if let Some(container) = container.cast::<Element>() {
        focus::set_within(&container, ".menu-trigger");
    }
}

/// Closes the menu when something outside is pressed.
#[hook]
fn use_close_on_outside_click(container: &NodeRef, is_open: &UseStateHandle<bool>) {
    let container = container.clone();
    let setter = is_open.setter();
    use_effect_with(**is_open, move |&is_open| {
        let document = web_sys::window().and_then(|window| window.document());
        let listener = document.filter(|_| is_open).map(|document| {
            EventListener::new(&document, "pointerdown", move |event| {
                let pressed = event.target().and_then(|target| target.dyn_into::<Node>().ok());
                if pressed.is_none_or(|pressed| !is_within(&container, &pressed)) {
                    setter.set(false);
                }
            })
        });
        move || drop(listener)
    });
}
