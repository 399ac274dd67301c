//! The root component, which routes between the pages and owns the language and theme.

use faultscope_controller::intent::{DialogRequest, ThemeChoice};
use faultscope_controller::url::{Route, expand_lab_id};
use gloo::events::{EventListener, EventListenerOptions};
use web_sys::DragEvent;
use yew::html::Scope;

use crate::components::error_card::{LoadFailure, load_failure_card};
use crate::components::import::{ImportSource, SharedRunError};
use crate::components::storage_warning::StorageWarning;
use crate::hooks::{DialogProps, LazyDialog, LazyPage, ProgramCardProps, ProgramRequest};
use crate::page_context::{PageContext, PageProps, SharedRun};
use crate::pages::lazy_runs;
use crate::platform::events::dropped_files;
use crate::platform::lazy_code::Load;
use crate::platform::route::UrlWriter;
use crate::platform::{embed, panic_screen};
use crate::prelude::*;
use crate::state::{preferences, work};
use crate::{extensions, lazy};

/// The page being displayed.
enum Page {
    Home,
    Lab(SharedRun),
    /// Another page, and its fragment.
    Lazy(&'static LazyPage, String),
}

/// A message to the root component.
pub(crate) enum Msg {
    /// The URL fragment changed through a link, history navigation or a manual edit.
    UrlChanged,
    /// An intent that affects the whole application.
    Intent(Intent),
    /// A request to display another run.
    ShowRun(SharedRun),
    /// A file was dropped on the page.
    Import(ImportSource),
    /// The imported input contains no valid run.
    ImportFailed(SharedRunError),
    /// The system colour scheme changed.
    SystemThemeChanged,
    /// The user dismissed the error card.
    Dismiss,
    /// A chunk failed to load. Carries the message that needed it.
    LoadFailed(LoadFailure, Box<Self>),
    /// A request to retry the message whose chunk failed to load.
    Retry,
    /// The home page chunk has loaded.
    HomeLoaded,
    /// The stored work has changed, or whether it will last.
    WorkChanged,
}

/// Properties of [`App`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct AppProps {
    /// The initial route and its run, if the URL names one that could be opened.
    pub(crate) initial_run: Option<(Route, SharedRun)>,
}

/// Loads the chunks for the initial URL and opens its run. Reporting an invalid URL is left to [`App`].
pub(crate) async fn load_initial_run() -> Option<(Route, SharedRun)> {
    let route = route::current();
    if let Route::Run(spec) = &route {
        panic_screen::set_run_spec(spec);
        if let Some(page) = lazy::page_of(spec)
            && page.code.load().await.is_ok()
        {
            return None;
        }
        if let Some(run) = open_initial(expand_lab_id(spec.clone())).await {
            return Some((route, run));
        }
    }
    // `App` retries a failed load and can report the error.
    let _ = lazy::HOME.load().await;
    None
}

async fn open_initial(spec: String) -> Option<SharedRun> {
    let loader = lazy_runs::load_runs().await.ok()?;
    loader.load(spec.clone()).await.ok()?;
    if loader.needs_program(&spec) {
        return None;
    }
    loader.open_incrementally(spec).await
}

/// The root component.
pub(crate) struct App {
    page: Page,
    open_error: Option<SharedRunError>,
    /// The last chunk load failure, and the message to retry.
    failed_load: Option<(LoadFailure, Msg)>,
    /// The title of the open lesson.
    lesson_title: Option<String>,
    /// The extension's dialog that is open.
    dialog: Option<DialogRequest>,
    program: ProgramRequest,
    lang: Lang,
    theme: ThemeChoice,
    resolved_theme: Theme,
    url_writer: Rc<UrlWriter>,
    _listeners: Vec<EventListener>,
}

impl Component for App {
    type Message = Msg;
    type Properties = AppProps;

    fn create(ctx: &Context<Self>) -> Self {
        let theme = preferences::theme();
        let mut app = Self {
            page: Page::Home,
            open_error: None,
            failed_load: None,
            lesson_title: None,
            dialog: None,
            program: ProgramRequest::default(),
            lang: preferences::language(),
            theme,
            resolved_theme: preferences::resolve_theme(theme),
            url_writer: Rc::default(),
            _listeners: window_listeners(ctx),
        };
        match &ctx.props().initial_run {
            Some((route, opened)) if route::current() == *route => app.page = Page::Lab(opened.clone()),
            _ if app.missing_chunk(&Msg::UrlChanged).is_none() => app.navigate(),
            _ => ctx.link().send_message(Msg::UrlChanged),
        }
        app
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        if let Some(chunk) = self.missing_chunk(&msg) {
            if matches!(msg, Msg::UrlChanged) {
                self.url_writer.suspend();
            }
            load_chunk(ctx, chunk, msg);
            return false;
        }
        match msg {
            Msg::UrlChanged => self.navigate(),
            Msg::Intent(intent) => self.handle_intent(intent),
            Msg::ShowRun(run) => self.show_run(run),
            Msg::Import(source) => import_run(ctx, source),
            Msg::ImportFailed(error) => self.open_error = Some(error),
            Msg::SystemThemeChanged => self.resolved_theme = preferences::resolve_theme(self.theme),
            Msg::Dismiss => {
                self.program = ProgramRequest::default();
                self.open_error = None;
                self.failed_load = None;
                self.url_writer.reset();
            }
            Msg::LoadFailed(failure, msg) => self.failed_load = Some((failure, *msg)),
            Msg::Retry => {
                let Some((_, msg)) = self.failed_load.take() else { return false };
                ctx.link().send_message(msg);
            }
            Msg::HomeLoaded | Msg::WorkChanged => {}
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let on_intent = ctx.link().callback(Msg::Intent);
        let lang = self.lang;
        let theme = self.theme;
        let resolved_theme = self.resolved_theme;
        let dismiss = ctx.link().callback(|()| Msg::Dismiss);
        let error_card = match (&self.failed_load, &self.open_error) {
            (Some((failure, _)), _) => {
                let retry = ctx.link().callback(|()| Msg::Retry);
                load_failure_card(*failure, lang, &retry, &dismiss)
            }
            (None, Some(error_card)) => error_card.card(lang, dismiss),
            (None, None) => self.program_card(&on_intent, dismiss).unwrap_or_default(),
        };
        let warning = work::risk().map(|risk| html! { <StorageWarning {risk} {lang} /> });
        let error_card = html! { <>{ error_card }{ warning.unwrap_or_default() }</> };
        let dialog = self.view_dialog(&on_intent);
        let page = match &self.page {
            Page::Home => match lazy::HOME.get() {
                // An embed whose run is invalid shows only the error, and a link that needs a program only its card.
                Some(home) if !host::is_embedded() && self.program.link.is_none() => {
                    let fragment = String::new();
                    let url_writer = self.url_writer.clone();
                    home(PageProps {
                        fragment,
                        lang,
                        theme,
                        resolved_theme,
                        on_intent,
                        error_card,
                        url_writer,
                    })
                }
                _ => error_card,
            },
            Page::Lazy(page, fragment) => {
                let fragment = fragment.clone();
                let url_writer = self.url_writer.clone();
                let props =
                    PageProps { fragment, lang, theme, resolved_theme, on_intent, error_card, url_writer };
                page.code.get().map(|render| render(props)).unwrap_or_default()
            }
            Page::Lab(run) => {
                let url_writer = self.url_writer.clone();
                let on_show_run = ctx.link().callback(Msg::ShowRun);
                run.0.page(PageContext {
                    lang,
                    theme,
                    resolved_theme,
                    url_writer,
                    on_intent,
                    on_show_run,
                    error_card,
                })
            }
        };
        // Yew matches unkeyed children from the end, so always render two: a varying number would remount the
        // page.
        html! { <>{ page }{ dialog.unwrap_or_default() }</> }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        if matches!(self.page, Page::Home) && lazy::HOME.get().is_none() && self.failed_load.is_none() {
            load_chunk(ctx, Chunk::Code(&lazy::HOME), Msg::HomeLoaded);
        }
        let title = match &self.page {
            Page::Lazy(..) => gloo::utils::document().title(),
            Page::Home => strings::HOME_TITLE.get(self.lang).to_owned(),
            Page::Lab(run) => run.0.title(self.lesson_title.as_deref(), self.lang),
        };
        preferences::apply_to_document(self.lang, self.theme, &title);
    }
}

impl App {
    fn view_dialog(&self, on_intent: &Callback<Intent>) -> Option<Html> {
        let request = self.dialog.as_ref()?;
        let render = dialog_of(request)?.code.get()?;
        let input = request.input.clone();
        Some(render(DialogProps { input, lang: self.lang, is_inline: false, on_intent: on_intent.clone() }))
    }

    fn program_card(&self, on_intent: &Callback<Intent>, dismiss: Callback<()>) -> Option<Html> {
        let loader =
            lazy_runs::runs().filter(|_| self.program.link.is_some() || self.program.file.is_some())?;
        let run = if let Page::Lab(run) = &self.page { Some(run.clone()) } else { None };
        let request = self.program.clone();
        let on_intent = on_intent.clone();
        Some(loader.program_card(ProgramCardProps { request, run, lang: self.lang, on_intent, dismiss }))
    }

    /// Navigates to the current URL. An invalid URL shows an error and leaves the page unchanged.
    fn navigate(&mut self) {
        self.url_writer.reset();
        self.dialog = None;
        self.program = ProgramRequest::default();
        match route::current() {
            Route::Home => {
                self.open_error = None;
                self.page = Page::Home;
                panic_screen::set_run_spec("");
            }
            Route::Run(spec) if let Some(page) = lazy::page_of(&spec) => {
                self.open_error = None;
                self.page = Page::Lazy(page, spec);
            }
            Route::Run(spec) => {
                if let Some(run) = self.open(expand_lab_id(spec)) {
                    run.0.restore_state();
                    self.page = Page::Lab(run);
                }
            }
        }
    }

    /// Opens a run spec, showing an error card on failure.
    fn open(&mut self, spec: String) -> Option<SharedRun> {
        panic_screen::set_run_spec(&spec);
        let loader = lazy_runs::runs()?;
        if loader.needs_program(&spec) {
            self.url_writer.suspend();
            self.open_error = None;
            self.program = ProgramRequest { link: Some(spec), file: None };
            return None;
        }
        let opened = loader.open(spec);
        self.open_error = opened.as_ref().err().cloned();
        opened.ok()
    }

    fn handle_intent(&mut self, intent: Intent) {
        match intent {
            // The link that waited for its program already has a history entry.
            Intent::Open(spec)
                if self.program.link.is_some() && route::current() == Route::Run(spec.clone()) =>
            {
                self.navigate();
            }
            Intent::OpenProgram(file) => {
                self.open_error = None;
                self.dialog = None;
                self.program.file = Some(file);
            }
            Intent::Open(spec) => {
                if let Some(run) = self.open(spec) {
                    self.show_run(run);
                }
            }
            Intent::Dialog(request) => self.dialog = request,
            Intent::Title(lesson) => self.lesson_title = lesson,
            Intent::Lang(lang) => {
                self.lang = lang;
                preferences::save_language(lang);
            }
            Intent::Theme(theme) => {
                self.theme = theme;
                self.resolved_theme = preferences::resolve_theme(theme);
                preferences::save_theme(theme);
            }
            // The lab page has already handled all other intents.
            _ => {}
        }
    }

    /// Brings the URL up to date at once, unless it names a page that is loading or could not be opened.
    fn update_url(&self) {
        match &self.page {
            Page::Lab(_) if self.url_writer.is_suspended() || self.open_error.is_some() => {}
            Page::Lab(run) => run.0.flush_url(&self.url_writer),
            Page::Home | Page::Lazy(..) => self.url_writer.finish(),
        }
    }

    /// Displays another run and pushes a history entry for it.
    fn show_run(&mut self, run: SharedRun) {
        self.url_writer.reset();
        if let Page::Lab(previous) = &self.page {
            previous.0.flush_url(&self.url_writer);
        }
        run.0.push_history();
        self.dialog = None;
        self.program = ProgramRequest::default();
        self.open_error = None;
        self.page = Page::Lab(run);
    }

    /// Returns the chunk that must be loaded before `msg` can be handled, if any.
    fn missing_chunk(&self, msg: &Msg) -> Option<Chunk> {
        let spec = match msg {
            Msg::UrlChanged => match route::current() {
                Route::Run(spec) if let Some(page) = lazy::page_of(&spec) => {
                    return Chunk::unless_loaded(&page.code);
                }
                Route::Run(spec) => expand_lab_id(spec),
                Route::Home => return Chunk::unless_loaded(&lazy::HOME),
            },
            Msg::Intent(Intent::Open(spec)) => spec.clone(),
            Msg::Intent(Intent::Dialog(Some(request))) => {
                return Chunk::unless_loaded(&dialog_of(request)?.code);
            }
            _ => return None,
        };
        match lazy_runs::runs() {
            None => Some(Chunk::Runs),
            Some(loader) => (!loader.is_loaded(&spec)).then_some(Chunk::Link(loader, spec)),
        }
    }
}

fn dialog_of(request: &DialogRequest) -> Option<&'static LazyDialog> {
    extensions::DIALOGS.iter().copied().find(|dialog| dialog.id == request.id)
}

/// A lazily loaded part of the application.
enum Chunk {
    /// A page or a dialog.
    Code(&'static dyn Load),
    Runs,
    /// The code that this link needs.
    Link(&'static dyn lazy_runs::RunLoader, String),
}

impl Chunk {
    fn unless_loaded(code: &'static dyn Load) -> Option<Self> {
        if code.is_loaded() { None } else { Some(Self::Code(code)) }
    }
}

/// Loads a chunk, then sends `msg` again. The page does not change in the meantime.
fn load_chunk(ctx: &Context<App>, chunk: Chunk, msg: Msg) {
    let link = ctx.link().clone();
    spawn_local(async move {
        let result = match chunk {
            Chunk::Code(code) => code.load().await,
            Chunk::Runs => lazy_runs::load_runs().await.map(drop),
            Chunk::Link(loader, text) => loader.load(text).await,
        };
        link.send_message(match result {
            Ok(()) => msg,
            Err(_) => Msg::LoadFailed(LoadFailure::last(), Box::new(msg)),
        });
    });
}

/// Opens the run, or whatever else is contained in an imported file or text.
fn import_run(ctx: &Context<App>, source: ImportSource) {
    let link = ctx.link().clone();
    spawn_local(async move {
        link.send_message(match lazy_runs::load_importer().await {
            Err(_) => Msg::LoadFailed(LoadFailure::last(), Box::new(Msg::Import(source))),
            Ok(loader) => match loader.read(source).await {
                Ok(intent) => Msg::Intent(intent),
                Err(error) => Msg::ImportFailed(error),
            },
        });
    });
}

fn window_listeners(ctx: &Context<App>) -> Vec<EventListener> {
    let mut listeners = Vec::new();
    let Some(window) = web_sys::window() else { return listeners };
    let on_url_change = ctx.link().callback(|()| Msg::UrlChanged);
    listeners.push(EventListener::new(&window, "hashchange", move |_| on_url_change.emit(())));
    let retry = ctx.link().callback(|()| Msg::Retry);
    listeners.push(EventListener::new(&window, "online", move |_| retry.emit(())));
    listeners.extend(work::listen(&ctx.link().callback(|()| Msg::WorkChanged)));
    listeners.push(link_listener(&window, ctx.link().clone()));
    // The window loses the focus when the user turns to the address bar, perhaps while the run plays on.
    let app = ctx.link().clone();
    listeners.push(EventListener::new(&window, "blur", move |_| {
        if let Some(app) = app.get_component().filter(|_| !host::is_embedded()) {
            app.update_url();
        }
    }));
    listeners.push(embed::listen(&window, ctx.link().callback(Msg::Intent)));
    listeners.extend(file_drop_listeners(&window, ctx.link().callback(Msg::Import)));
    for query in [preferences::DARK_QUERY, preferences::FORCED_COLORS_QUERY] {
        if let Ok(Some(query)) = window.match_media(query) {
            let changed = ctx.link().callback(|()| Msg::SystemThemeChanged);
            listeners.push(EventListener::new(&query, "change", move |_| changed.emit(())));
        }
    }
    listeners
}

/// Writes the displayed page to its history entry before a link is followed, so that Back returns to this moment.
fn link_listener(window: &web_sys::Window, app: Scope<App>) -> EventListener {
    EventListener::new_with_options(
        window,
        "click",
        EventListenerOptions::run_in_capture_phase(),
        move |event| {
            let target = event.target_dyn_into::<Element>();
            // A message could arrive after the navigation.
            if let Some(Ok(Some(_))) =
                target.map(|target| target.closest("a[href]:not([download], [target])"))
                && let Some(app) = app.get_component()
            {
                app.update_url();
            }
        },
    )
}

/// Accepts files dropped anywhere on the page, which the browser would otherwise navigate to.
fn file_drop_listeners(window: &web_sys::Window, on_import: Callback<ImportSource>) -> [EventListener; 2] {
    let options = EventListenerOptions::enable_prevent_default();
    let over = EventListener::new_with_options(window, "dragover", options, |event| {
        if carries_files(event) {
            event.prevent_default();
        }
    });
    let drop = EventListener::new_with_options(window, "drop", options, move |event| {
        // A drop zone may already have handled the event.
        if event.default_prevented() || !carries_files(event) {
            return;
        }
        event.prevent_default();
        let files = event.dyn_ref().map(dropped_files).unwrap_or_default();
        if let Some(source) = ImportSource::first_file(files) {
            on_import.emit(source);
        }
    });
    [over, drop]
}

/// Returns whether a drag carries files, so that text can still be dragged into fields.
fn carries_files(event: &Event) -> bool {
    let transfer = event.dyn_ref::<DragEvent>().and_then(DragEvent::data_transfer);
    transfer.is_some_and(|transfer| transfer.types().includes(&"Files".into(), 0))
}
