//! The agent of the Rust SDK, with only the requests that TestRust makes. The package agent describes the protocol.

use std::collections::HashMap;
use std::error::Error;
use std::sync::Arc;

use nacos_sdk::api::config::{ConfigChangeListener, ConfigResponse, ConfigService, ConfigServiceBuilder};
use nacos_sdk::api::naming::{
    NamingChangeEvent, NamingEventListener, NamingService, NamingServiceBuilder, ServiceInstance,
};
use nacos_sdk::api::props::ClientProps;
use serde_json::{Value, json};

/// Prints the callbacks of one client.
struct Reporter {
    client: String,
}

impl NamingEventListener for Reporter {
    fn event(&self, event: Arc<NamingChangeEvent>) {
        let instances = event.instances.iter().flatten();
        let hosts: Vec<_> = instances.map(|i| json!({"ip": i.ip, "port": i.port})).collect();
        let line = json!({
            "event": "push",
            "client": self.client,
            "group": event.group_name,
            "service": event.service_name,
            "hosts": hosts,
        });
        println!("{line}");
    }
}

impl ConfigChangeListener for Reporter {
    fn notify(&self, config: ConfigResponse) {
        let line = json!({
            "event": "config",
            "client": self.client,
            "group": config.group(),
            "dataId": config.data_id(),
            "content": config.content(),
        });
        println!("{line}");
    }
}

#[derive(Default)]
struct Clients {
    naming: HashMap<String, NamingService>,
    configs: HashMap<String, ConfigService>,
}

impl Clients {
    /// Carries out a request, and returns the fields of its answer.
    async fn serve(&mut self, request: &Value) -> Result<Value, Box<dyn Error>> {
        let text = |field: &str| request[field].as_str().unwrap_or_default().to_owned();
        let client = text("client");
        let group = text("group");
        let reporter = Arc::new(Reporter { client: client.clone() });
        let props =
            ClientProps::new().server_addr(text("servers")).auth_username(text("user")).auth_password(text("password"));
        match text("do").as_str() {
            "open" => {
                let builder = NamingServiceBuilder::new(props).enable_auth_plugin_http();
                self.naming.insert(client, builder.build().await?);
            }
            "register" => {
                let host = &request["hosts"][0];
                let instance = ServiceInstance {
                    ip: host["ip"].as_str().ok_or("no ip")?.to_owned(),
                    port: host["port"].as_i64().ok_or("no port")?.try_into()?,
                    ..Default::default()
                };
                self.naming[&client].register_instance(text("service"), Some(group), instance).await?;
            }
            "subscribe" => self.naming[&client].subscribe(text("service"), Some(group), vec![], reporter).await?,
            "config-open" => {
                let builder = ConfigServiceBuilder::new(props).enable_auth_plugin_http();
                self.configs.insert(client, builder.build().await?);
            }
            "config-publish" => {
                if !self.configs[&client].publish_config(text("dataId"), group, text("content"), None).await? {
                    return Err("the SDK returns false".into());
                }
            }
            "config-read" => {
                let config = self.configs[&client].get_config(text("dataId"), group).await?;
                return Ok(json!({"content": config.content()}));
            }
            "config-listen" => self.configs[&client].add_listener(text("dataId"), group, reporter).await?,
            other => return Err(format!("the Rust agent has no request {other:?}").into()),
        }
        Ok(json!({}))
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let mut clients = Clients::default();
    println!("{}", json!({"event": "ready"}));
    for line in std::io::stdin().lines() {
        let request: Value = serde_json::from_str(&line?)?;
        let mut answer = clients.serve(&request).await.unwrap_or_else(|err| json!({"error": err.to_string()}));
        answer["id"] = request["id"].clone();
        println!("{answer}");
    }
    Ok(())
}
