//! The host for openraft: an application of the crate `squall-openraft` (docs/reference/rust.md).
//!
//! openraft selects its kind of leader id by a type, so the application is compiled once for each.

use futures_util::FutureExt;
use squall_host::{json, Store, Value};
use squall_openraft::run;

#[path = "."]
mod advanced {
    pub mod application;
    mod machine;
    mod store;

    openraft::declare_raft_types!(
        pub C: D = super::Value, R = super::Value, AsyncRuntime = squall_openraft::Runtime,
        LeaderId = openraft::impls::leader_id_adv::LeaderId<u64, u64>
    );
}

#[path = "."]
mod standard {
    pub mod application;
    mod machine;
    mod store;

    openraft::declare_raft_types!(
        pub C: D = super::Value, R = super::Value, AsyncRuntime = squall_openraft::Runtime,
        LeaderId = openraft::impls::leader_id_std::LeaderId<u64, u64>
    );
}

fn main() {
    let mut hello = squall_openraft::hello::<advanced::C>();
    hello["library"] = json!(option_env!("SQUALL_COMPILED_LIBRARY").unwrap_or("openraft"));
    hello["workloads"] = json!(Store::WORKLOADS);
    hello["variants"]["several_leaders_per_term"] = json!({"standard_leader": false});
    let settings = &mut hello["settings"];
    settings["standard_leader"] = json!([false, true]);
    settings["background_flush"] = json!([true, false]);
    settings["save_committed"] = json!([true, false]);
    settings["short_reads"] = json!([false, true]);
    settings["durable_machine"] = json!([false, true]);
    settings["defer_snapshots"] = json!([false, true]);
    settings["responders"] = json!([false, true]);
    settings["sync_truncations"] = json!([true, true, true, false]);
    settings["forget_snapshots"] = json!([false, true]);
    hello["settings_if_absent"]["responders"] = json!(false);
    hello["settings_if_absent"]["forget_snapshots"] = json!(false);
    hello["setting_scopes"] = json!({"background_flush": "node", "durable_machine": "node",
        "save_committed": "node", "stray_calls": "node", "max_in_snapshot_log_to_keep": "node"});
    squall_host::tokio::serve(hello, |start, inbox| match start.flag("standard_leader") {
        true => run::<standard::application::Host>(start, inbox).boxed(),
        false => run::<advanced::application::Host>(start, inbox).boxed(),
    });
}
