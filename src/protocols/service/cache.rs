//! The cache: pages that clients need not ask a server for.

use super::{Config, Ctx, Fill, Kept, Msg, Request, Write, find_server};
use pessimist_node::{Key, LocalSpan, NodeId, OperationId, SortedMap, SortedSet, node_value};

/// The time that the cache waits for a server, in the patience of a client. Our choice; the paper asks for a "permissive timeout" (§3).
const PERMISSIVE: u64 = 20;

node_value! {
    /// The cache. It loses everything in a crash.
    pub struct Cache {
        #[serde(skip)]
        config: Config,
        /// Whether it has every page, because it has run for months.
        is_full: bool,
        pages: SortedSet<Key>,
        /// The pages that it has asked a server for.
        fetched: SortedMap<Key, Fetch>,
    }

    /// A page that the cache has asked a server for.
    pub struct Fetch {
        /// The request to the server.
        id: OperationId,
        /// The cache's uptime from which on it asks again.
        until: LocalSpan,
        /// The attempts of clients that need the page.
        callers: Vec<(NodeId, OperationId, u32)>,
    }
}

impl Cache {
    pub fn boot(ctx: &mut Ctx, config: &Config, disk: &Kept) -> Self {
        if !disk.has_run {
            ctx.write(Write::Runs);
            ctx.sync();
        }
        Cache { config: config.clone(), is_full: !disk.has_run, pages: SortedSet::new(), fetched: SortedMap::new() }
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        match msg {
            Msg::Look(request) => self.on_look(ctx, from, request),
            Msg::Fill(page) => drop(self.pages.insert(page)),
            Msg::Answer(id, _) => {
                let page = self.fetched.iter().find(|(_, fetch)| fetch.id == id).map(|(page, _)| page.clone());
                let Some(page) = page else { return };
                let Some(fetch) = self.fetched.remove(&page) else { return };
                self.pages.insert(page);
                fetch
                    .callers
                    .into_iter()
                    .for_each(|(client, id, attempt)| ctx.send(client, Msg::Answer(id, attempt)));
            }
            _ => {}
        }
    }

    fn on_look(&mut self, ctx: &mut Ctx, client: NodeId, request: Request) {
        let (id, attempt) = (request.id, request.attempt);
        let page = request.op.key().cloned().unwrap_or_default();
        if self.is_full || self.pages.contains(&page) {
            ctx.send(client, Msg::Answer(id, attempt));
        } else if self.config.fill == Fill::ByClient {
            ctx.send(client, Msg::Miss(id, attempt));
        } else {
            self.fetch(ctx, page, request, (client, id, attempt));
        }
    }

    /// Asks a server for a page, unless the cache waits for this page already. The request has no deadline.
    fn fetch(&mut self, ctx: &mut Ctx, page: Key, request: Request, caller: (NodeId, OperationId, u32)) {
        let now = ctx.uptime();
        if let Some(fetch) = self.fetched.get_mut(&page).filter(|fetch| now < fetch.until) {
            return fetch.callers.push(caller);
        }
        let until = now + LocalSpan(self.config.patience.0.saturating_mul(PERMISSIVE));
        self.fetched.insert(page, Fetch { id: request.id, until, callers: vec![caller] });
        ctx.send(find_server(ctx), Msg::Request(Request { patience: None, ..request }));
    }

    pub fn knows(&self) -> Vec<String> {
        let pages = if self.is_full { "has every page".to_owned() } else { format!("pages: {}", self.pages.len()) };
        match self.config.fill {
            Fill::ByClient => vec![pages],
            Fill::ByCache => vec![pages, format!("waits for {} pages", self.fetched.len())],
        }
    }
}
