import type { Ask } from "./same-asks.ts";

/** A request that must fail, or a setup step if `what` is missing. */
export interface BadAsk extends Ask {
  /** Description for the table in docs/api-errors.md. */
  readonly what?: string;
  /** Justifies a response that differs from Docker's. */
  readonly better?: string;
}

export interface BadAsks {
  readonly title: string;
  readonly asks: readonly BadAsk[];
}

const IMAGE = "skein/busybox:1";
const JSON_TYPE = { "Content-Type": "application/json" };

function get(what: string, path: string, better?: string): BadAsk {
  return { what, method: "GET", path, ...(better !== undefined && { better }) };
}

function post(what: string, path: string, body?: unknown, better?: string): BadAsk {
  return { what, method: "POST", path, body, ...(better !== undefined && { better }) };
}

function remove(what: string, path: string): BadAsk {
  return { what, method: "DELETE", path };
}

/** Setup step. Later requests refer to the created object by the name in `keep`. */
function make(path: string, body: unknown, keep?: string): BadAsk {
  return { method: "POST", path, body, ...(keep !== undefined && { keep }) };
}

function filtered(path: string, value: unknown): string {
  return `${path}?filters=${encodeURIComponent(JSON.stringify(value))}`;
}

function template(fields: object = {}, container: object = {}): object {
  return { ContainerSpec: { Image: IMAGE, ...container }, ...fields };
}

function service(name: string, fields: object = {}): object {
  return {
    Name: name,
    Mode: { Replicated: { Replicas: 0 } },
    TaskTemplate: template(),
    ...fields,
  };
}

const CREATE = "/services/create";
const wrong = (what: string, fields: object, better?: string): BadAsk =>
  post(what, CREATE, service("wrong", fields), better);
const wrongTask = (what: string, fields: object, better?: string): BadAsk =>
  wrong(what, { TaskTemplate: template(fields) }, better);
const wrongContainer = (what: string, fields: object, better?: string): BadAsk =>
  wrong(what, { TaskTemplate: template({}, fields) }, better);
const base64 = (text: string): string => Buffer.from(text).toString("base64");

// Justifications for responses that differ from Docker's.
const SAYS_WHERE = "Skein shows the token format and how to get a token.";
const SAYS_WHAT = "Skein names the parameter and the expected format.";
const SAYS_WHICH = "Skein describes the template error without Go's type names.";
const OF_ENGINE = "The engine responds directly, because Skein has no cluster volumes.";
const IS_4XX = "Skein returns 400 because the request is invalid.";
const SAYS_RULE = "Skein states the naming rule.";

const LISTEN = { ListenAddr: "0.0.0.0:2377" };

/** Sent before the swarm is initialized. */
export const BAD_OUTSIDE: BadAsks = {
  title: "Outside a swarm",
  asks: [
    ...["/swarm", "/services", "/nodes", "/tasks", "/secrets", "/configs", "/swarm/unlockkey"].map(
      (path) => get(`${path} without a swarm`, path),
    ),
    get("a service", "/services/x"),
    get("a task", "/tasks/x"),
    get("a service's logs", "/services/x/logs?stdout=1"),
    post("creating a service", CREATE, service("web")),
    post("creating a secret", "/secrets/create", { Name: "s", Data: base64("x") }),
    post("creating an overlay network", "/networks/create", {
      Name: "o",
      Driver: "overlay",
    }),
    remove("removing a node", "/nodes/x"),
    post("leaving the swarm", "/swarm/leave", {}),
    post("unlocking a swarm", "/swarm/unlock", { UnlockKey: "x" }),
    post("updating a swarm", "/swarm/update?version=1", {}),
    post("init: no address to listen on", "/swarm/init", {}),
    post("init: an invalid address to listen on", "/swarm/init", { ListenAddr: "no address" }),
    post("init: an invalid address to advertise", "/swarm/init", {
      ...LISTEN,
      AdvertiseAddr: "nonsense",
    }),
    post("init: the unspecified address to advertise", "/swarm/init", {
      ...LISTEN,
      AdvertiseAddr: "0.0.0.0",
    }),
    post("init: an unknown availability", "/swarm/init", { ...LISTEN, Availability: "asleep" }),
    post("init: a spec of another name", "/swarm/init", { ...LISTEN, Spec: { Name: "other" } }),
    post("init: a low data path port", "/swarm/init", { ...LISTEN, DataPathPort: 80 }),
    post("init: a high data path port", "/swarm/init", { ...LISTEN, DataPathPort: 60000 }),
    post("init: an invalid pool", "/swarm/init", { ...LISTEN, DefaultAddrPool: ["nonsense"] }),
    post("init: a pool smaller than its subnets", "/swarm/init", {
      ...LISTEN,
      DefaultAddrPool: ["10.0.0.0/26"],
    }),
    post("init: subnets too small", "/swarm/init", {
      ...LISTEN,
      DefaultAddrPool: ["10.0.0.0/8"],
      SubnetSize: 30,
    }),
    post("join: no manager address", "/swarm/join", { ...LISTEN, JoinToken: "x" }),
    post(
      "join: an invalid token",
      "/swarm/join",
      { ...LISTEN, RemoteAddrs: ["127.0.0.1:1"], JoinToken: "nonsense" },
      SAYS_WHERE,
    ),
    post("join: an unknown availability", "/swarm/join", {
      ...LISTEN,
      RemoteAddrs: ["127.0.0.1:1"],
      JoinToken: "x",
      Availability: "asleep",
    }),
  ],
};

const TRANSPORT: BadAsks = {
  title: "Malformed requests",
  asks: [
    get("a version too new", "/v9.99/services"),
    get("a version too old", "/v1.11/services"),
    get("an unknown path", "/nowhere"),
    get("an unknown path with a version", "/v1.41/nowhere"),
    get("a trailing slash", "/services/"),
    { what: "an unknown method", method: "PUT", path: "/services" },
    post("no body", CREATE),
    { what: "a truncated body", method: "POST", path: CREATE, body: "{" },
    { what: "two bodies", method: "POST", path: CREATE, body: "{} {}" },
    { what: "a body of another type", ...json("[]") },
    { what: "a name that is a number", ...json('{"Name":5}') },
    {
      what: "a negative count of replicas",
      ...json('{"Mode":{"Replicated":{"Replicas":-1}}}'),
    },
    {
      what: "a content type other than JSON",
      method: "POST",
      path: CREATE,
      body: "{}",
      headers: { "Content-Type": "text/plain" },
    },
    get("filters that are not JSON", "/services?filters=nonsense"),
    get("filters that are a list", "/services?filters=[]"),
    get("an invalid flag", "/services?status=perhaps"),
    get("an unknown filter of services", filtered("/services", { colour: ["red"] })),
    get("an unknown filter of tasks", filtered("/tasks", { colour: ["red"] })),
    get("an unknown filter of nodes", filtered("/nodes", { colour: ["red"] })),
    get("an unknown filter of secrets", filtered("/secrets", { colour: ["red"] })),
    get("an unknown filter of configs", filtered("/configs", { colour: ["red"] })),
    get("an unknown filter of networks", filtered("/networks", { colour: ["red"] })),
    get("an unknown task state", filtered("/tasks", { "desired-state": ["perhaps"] })),
    get("tasks of a service that does not exist", filtered("/tasks", { service: ["nobody"] })),
    get("tasks of a node that does not exist", filtered("/tasks", { node: ["nobody"] })),
    get("nodes of an unknown role", filtered("/nodes", { role: ["king"] })),
    get("nodes of an unknown membership", filtered("/nodes", { membership: ["perhaps"] })),
    get("events with an invalid since", "/events?since=yesterday", SAYS_WHAT),
    get("events with until before since", "/events?since=20&until=10"),
    get("events with invalid filters", "/events?filters=nonsense"),
  ],
};

function json(body: string): BadAsk {
  return { method: "POST", path: CREATE, body, headers: JSON_TYPE };
}

const NOBODY: BadAsks = {
  title: "Objects that do not exist",
  asks: [
    ...["service", "task", "node", "secret", "config", "network"].map((kind) =>
      get(`a ${kind}`, `/${kind}s/nobody`),
    ),
    get("a node called self", "/nodes/self"),
    get("a network in the swarm's scope", "/networks/nobody?scope=swarm"),
    get("a network of the swarm in the host's scope", "/networks/ingress?scope=local"),
    ...["service", "node", "secret", "config", "network"].map((kind) =>
      remove(`removing a ${kind}`, `/${kind}s/nobody`),
    ),
    post("updating a service", "/services/nobody/update?version=1", service("nobody")),
    post("updating a node", "/nodes/nobody/update?version=1", {
      Role: "worker",
      Availability: "active",
    }),
    post("updating a secret", "/secrets/nobody/update?version=1", { Name: "nobody" }),
    post("updating a config", "/configs/nobody/update?version=1", { Name: "nobody" }),
    get("a service's logs", "/services/nobody/logs?stdout=1"),
    get("a task's logs", "/tasks/nobody/logs?stdout=1"),
    get("a container", "/containers/nobody/json"),
    post("an exec", "/exec/nobody/start", { Detach: true }),
    get("an image", "/images/nobody/json"),
    get("a volume", "/volumes/nobody", OF_ENGINE),
    remove("removing a predefined network", "/networks/host"),
  ],
};

const SWARM: BadAsks = {
  title: "The swarm",
  asks: [
    { method: "GET", path: "/swarm", keep: "swarm" },
    post("init: in a swarm already", "/swarm/init", LISTEN),
    post("join: in a swarm already", "/swarm/join", {
      ...LISTEN,
      RemoteAddrs: ["x:1"],
      JoinToken: "x",
    }),
    post("leave: the last manager", "/swarm/leave", {}),
    post("unlock: not locked", "/swarm/unlock", { UnlockKey: "x" }),
    post("update: no version", "/swarm/update", {}),
    post("update: an invalid version", "/swarm/update?version=x", {}),
    post("update: a mismatched version", "/swarm/update?version=999999", {}),
    post("update: an invalid flag", "/swarm/update?version=1&rotateWorkerToken=perhaps", {}),
    post("update: another name", "/swarm/update?version={swarm.version}", { Name: "other" }),
    post("update: a certificate expiry of one minute", "/swarm/update?version={swarm.version}", {
      CAConfig: { NodeCertExpiry: 60e9 },
    }),
    post("update: a negative heartbeat", "/swarm/update?version={swarm.version}", {
      Dispatcher: { HeartbeatPeriod: -1 },
    }),
    post("update: an external CA of an unknown kind", "/swarm/update?version={swarm.version}", {
      CAConfig: { ExternalCAs: [{ Protocol: "x", URL: "https://x" }] },
    }),
    post("update: a CA's key without its certificate", "/swarm/update?version={swarm.version}", {
      CAConfig: { SigningCAKey: "key" },
    }),
    post("update: an invalid CA certificate", "/swarm/update?version={swarm.version}", {
      CAConfig: { SigningCACert: "certificate", SigningCAKey: "key" },
    }),
  ],
};

const SERVICES: BadAsks = {
  title: "Creating services",
  asks: [
    make(CREATE, service("web"), "web"),
    post("a name that is taken", CREATE, service("web")),
    post("no container", CREATE, {}),
    wrong("an invalid name", { Name: "not valid!" }),
    wrong("a name too long", { Name: "a".repeat(64) }),
    wrong("two modes", { Mode: { Replicated: {}, Global: {} } }),
    wrong("an empty template", { TaskTemplate: {} }),
    wrong("an unknown runtime", { TaskTemplate: { Runtime: "magic" } }),
    wrong("a plugin's runtime without a plugin", { TaskTemplate: { Runtime: "plugin" } }),
    wrong("a network attachment", { TaskTemplate: { Runtime: "attachment" } }),
    wrongContainer("no image", { Image: "" }),
    wrongContainer("an invalid image reference", { Image: "UPPER CASE" }),
    wrongContainer("two mounts with the same target", {
      Mounts: [{ Target: "/a" }, { Target: "/a" }],
    }),
    wrongContainer("a mount of an unknown type", { Mounts: [{ Type: "magic", Target: "/a" }] }),
    wrongContainer("an unknown propagation", {
      Mounts: [{ Target: "/a", BindOptions: { Propagation: "magic" } }],
    }),
    wrongContainer("a health check interval of 1 ns", { Healthcheck: { Interval: 1 } }),
    wrongContainer("a health check timeout of 1 ns", { Healthcheck: { Timeout: 1 } }),
    wrongContainer("a negative count of retries", { Healthcheck: { Retries: -1 } }),
    wrongContainer("a secret without a file", { Secrets: [{ SecretID: "x", SecretName: "x" }] }),
    wrongContainer("a config without a file", { Configs: [{ ConfigID: "x", ConfigName: "x" }] }),
    wrongContainer("a secret that does not exist", { Secrets: [reference("Secret", "x", "x")] }),
    wrongContainer("secrets that do not exist", {
      Secrets: [reference("Secret", "x", "x"), reference("Secret", "y", "y")],
    }),
    wrongContainer("a config that does not exist", { Configs: [reference("Config", "x", "x")] }),
    wrongContainer("an empty credential spec", { Privileges: { CredentialSpec: {} } }),
    wrongContainer("two sources of a credential spec", {
      Privileges: { CredentialSpec: { File: "a", Registry: "b" } },
    }),
    wrongContainer("a template with an unknown field", { Env: ["A={{.Nobody.Name}}"] }, SAYS_WHICH),
    wrongContainer("an unterminated template", { Hostname: "{{.Node" }, SAYS_WHICH),
    wrongTask("an unknown restart condition", { RestartPolicy: { Condition: "perhaps" } }),
    wrongTask("a negative restart delay", { RestartPolicy: { Delay: -1 } }),
    wrongTask("a negative restart window", { RestartPolicy: { Window: -1 } }),
    wrongTask("a CPU limit that is too low", { Resources: { Limits: { NanoCPUs: 1 } } }),
    wrongTask("too little memory", { Resources: { Limits: { MemoryBytes: 1048576 } } }),
    wrongTask("too little memory reserved", { Resources: { Reservations: { MemoryBytes: 1 } } }),
    wrongTask(
      "an unknown constraint operator",
      {
        Placement: { Constraints: ["node.role>manager"] },
      },
      IS_4XX,
    ),
    wrongTask("an invalid constraint key", { Placement: { Constraints: ["no de==x"] } }, IS_4XX),
    wrongTask(
      "an invalid constraint value",
      { Placement: { Constraints: ["node.role==a&b"] } },
      IS_4XX,
    ),
    wrongTask("a network that does not exist", { Networks: [{ Target: "nobody" }] }, IS_4XX),
    wrongTask("attaching to the ingress network", { Networks: [{ Target: "ingress" }] }),
    wrong("an unknown action on failure", { UpdateConfig: { FailureAction: "panic" } }),
    wrong("an unknown order of updates", { UpdateConfig: { Order: "random" } }),
    wrong("an unknown order of a rollback", { RollbackConfig: { Order: "random" } }),
    wrong("a negative delay", { UpdateConfig: { Delay: -1 } }),
    wrong("a negative monitor period", { UpdateConfig: { Monitor: -1 } }),
    wrong("a ratio above one", { UpdateConfig: { MaxFailureRatio: 2 } }),
    wrong("an unknown endpoint mode", { EndpointSpec: { Mode: "magic" } }),
    wrong("published ports without a virtual address", {
      EndpointSpec: { Mode: "dnsrr", Ports: [{ TargetPort: 80, PublishedPort: 80 }] },
    }),
    wrong("one port twice", {
      EndpointSpec: {
        Ports: [80, 80].map((PublishedPort) => ({
          TargetPort: 80,
          PublishedPort,
          PublishMode: "host",
        })),
      },
    }),
    make(CREATE, service("public", { EndpointSpec: published(8099) }), "public"),
    wrong("a port that is taken", { EndpointSpec: published(8099) }),
    wrong("a job with an update policy", { Mode: { ReplicatedJob: {} }, UpdateConfig: {} }),
  ],
};

function published(port: number): object {
  return { Ports: [{ TargetPort: 80, PublishedPort: port, PublishMode: "ingress" }] };
}

function reference(kind: "Secret" | "Config", id: string, file: string): object {
  return {
    [`${kind}ID`]: id,
    [`${kind}Name`]: id,
    File: { Name: file, UID: "0", GID: "0", Mode: 292 },
  };
}

const UPDATE = "/services/{web}/update?version={web.version}";

const UPDATES: BadAsks = {
  title: "Updating and reading services",
  asks: [
    { method: "GET", path: "/services/{web}", keep: "web" },
    get("an invalid flag", "/services/{web}?insertDefaults=perhaps"),
    post("no version", "/services/{web}/update", service("web")),
    post("an invalid version", "/services/{web}/update?version=x", service("web")),
    post("a mismatched version", "/services/{web}/update?version=999999", service("web")),
    post("an unknown rollback", `${UPDATE}&rollback=perhaps`, service("web"), IS_4XX),
    post("a rollback without a previous spec", `${UPDATE}&rollback=previous`, service("web")),
    post("an unknown registryAuthFrom", `${UPDATE}&registryAuthFrom=x`, service("web"), IS_4XX),
    post(
      "registryAuthFrom without a previous spec",
      `${UPDATE}&registryAuthFrom=previous-spec`,
      service("web"),
      IS_4XX,
    ),
    post("another name", UPDATE, service("other"), IS_4XX),
    post("another mode", UPDATE, service("web", { Mode: { Global: {} } }), IS_4XX),
    post("a port that is taken", UPDATE, service("web", { EndpointSpec: published(8099) })),
    get("logs without stdout or stderr", "/services/{web}/logs"),
    get("logs with an invalid tail", "/services/{web}/logs?stdout=1&tail=some"),
    get("logs with a negative tail", "/services/{web}/logs?stdout=1&tail=-2"),
    get("logs with an invalid since", "/services/{web}/logs?stdout=1&since=yesterday", SAYS_WHAT),
  ],
};

function stored(kind: "secret" | "config", tooLarge: number): BadAsks {
  const path = `/${kind}s`;
  const create = `${path}/create`;
  const update = `${path}/{${kind}}/update`;
  const Data = base64("data");
  return {
    title: kind === "secret" ? "Secrets" : "Configs",
    asks: [
      make(create, { Name: kind, Data }, kind),
      { method: "GET", path: `${path}/${kind}`, keep: kind },
      post("a name that is taken", create, { Name: kind, Data }),
      post("no name", create, { Data }),
      post("an invalid name", create, { Name: "not valid!", Data }),
      post("a name too long", create, { Name: "a".repeat(65), Data }),
      post("no data", create, { Name: "empty" }),
      post("data too large", create, { Name: "large", Data: base64("x".repeat(tooLarge)) }),
      post("data that is not encoded", create, { Name: "plain", Data: "!" }),
      post("no version", update, { Name: kind }),
      post("an invalid version", `${update}?version=x`, { Name: kind }),
      post("a mismatched version", `${update}?version=999999`, {
        Name: kind,
        Labels: { a: "b" },
      }),
      post("another name", `${update}?version={${kind}.version}`, { Name: "other" }),
      post("other data", `${update}?version={${kind}.version}`, {
        Name: kind,
        Data: base64("other"),
      }),
      make(CREATE, holding(kind)),
      remove(`removing a ${kind} in use`, `${path}/{${kind}}`),
    ],
  };
}

function holding(kind: "secret" | "config"): object {
  const [field, name] = kind === "secret" ? ["Secrets", "Secret"] : ["Configs", "Config"];
  const held = {
    [`${name}ID`]: `{${kind}}`,
    [`${name}Name`]: kind,
    File: { Name: "file", UID: "0", GID: "0", Mode: 292 },
  };
  return service(`holds-${kind}`, { TaskTemplate: template({}, { [field ?? ""]: [held] }) });
}

const CREATE_NETWORK = "/networks/create";
const network = (name: string, fields: object = {}): object => ({
  Name: name,
  Driver: "overlay",
  ...fields,
});

const NETWORKS: BadAsks = {
  title: "Networks",
  asks: [
    make(CREATE_NETWORK, network("net")),
    post("a name that is taken", CREATE_NETWORK, network("net")),
    post("no name", CREATE_NETWORK, network(""), SAYS_RULE),
    post("a name of spaces", CREATE_NETWORK, network("  "), SAYS_RULE),
    post("a second ingress network", CREATE_NETWORK, network("i", { Ingress: true })),
    post("an attachable ingress network", CREATE_NETWORK, {
      ...network("i", { Ingress: true, Attachable: true }),
    }),
    post("an invalid subnet", CREATE_NETWORK, {
      ...network("bad", { IPAM: { Config: [{ Subnet: "nonsense" }] } }),
    }),
    post("a gateway outside its subnet", CREATE_NETWORK, {
      ...network("bad", { IPAM: { Config: [{ Subnet: "10.9.0.0/24", Gateway: "10.8.0.1" }] } }),
    }),
    post("a subnet with host bits set", CREATE_NETWORK, {
      ...network("bad", { IPAM: { Config: [{ Subnet: "10.9.0.5/24" }] } }),
    }),
    post("an invalid range and auxiliary address", CREATE_NETWORK, {
      ...network("bad", {
        IPAM: {
          Config: [
            {
              Subnet: "10.9.0.0/24",
              IPRange: "10.8.0.0/16",
              AuxiliaryAddresses: { host: "nonsense" },
            },
          ],
        },
      }),
    }),
    make(
      CREATE,
      service("uses-net", { TaskTemplate: template({ Networks: [{ Target: "net" }] }) }),
    ),
    remove("removing a network in use", "/networks/net"),
    remove("removing the ingress network while in use", "/networks/ingress"),
  ],
};

/** Sent to the only manager. `{node}` is its id. */
const NODES: BadAsks = {
  title: "Nodes",
  asks: [
    { method: "GET", path: "/nodes/{node}", keep: "node" },
    post("no version", "/nodes/{node}/update", { Role: "manager", Availability: "active" }),
    post("an invalid version", "/nodes/{node}/update?version=x", {
      Role: "manager",
      Availability: "active",
    }),
    post("a mismatched version", "/nodes/{node}/update?version=999999", {
      Role: "manager",
      Availability: "active",
    }),
    post("an empty spec", "/nodes/{node}/update?version={node.version}", {}),
    post("an unknown role", "/nodes/{node}/update?version={node.version}", {
      Role: "king",
      Availability: "active",
    }),
    post("no availability", "/nodes/{node}/update?version={node.version}", { Role: "manager" }),
    post("an unknown availability", "/nodes/{node}/update?version={node.version}", {
      Role: "manager",
      Availability: "asleep",
    }),
    post("demoting the last manager", "/nodes/{node}/update?version={node.version}", {
      Role: "worker",
      Availability: "active",
    }),
    remove("removing a manager", "/nodes/{node}"),
    remove("removing a manager by force", "/nodes/{node}?force=1"),
  ],
};

/** Sent to a manager, in this order. */
export const BAD_MANAGING: readonly BadAsks[] = [
  TRANSPORT,
  NOBODY,
  SWARM,
  SERVICES,
  UPDATES,
  stored("secret", 512_000),
  stored("config", 1_024_000),
  NETWORKS,
  NODES,
];
