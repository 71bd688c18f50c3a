import {
  get,
  post,
  setUp,
  service,
  CREATE,
  invalidService,
  invalidTask,
  invalidContainer,
  NAMES_PARAMETER,
  NO_GO_TYPES,
  IS_4XX,
  type ErrorCaseGroup,
} from "./error-case.ts";

export const SERVICES: ErrorCaseGroup = {
  title: "Creating services",
  cases: [
    setUp(CREATE, service("web"), "web"),
    post("a name that is taken", CREATE, service("web")),
    post("no container", CREATE, {}),
    invalidService("an invalid name", { Name: "not valid!" }),
    invalidService("a name too long", { Name: "a".repeat(64) }),
    invalidService("two modes", { Mode: { Replicated: {}, Global: {} } }),
    invalidService("an empty template", { TaskTemplate: {} }),
    invalidService("an unknown runtime", { TaskTemplate: { Runtime: "magic" } }),
    invalidService("a plugin's runtime without a plugin", { TaskTemplate: { Runtime: "plugin" } }),
    invalidService("a network attachment", { TaskTemplate: { Runtime: "attachment" } }),
    invalidContainer("no image", { Image: "" }),
    invalidContainer("an invalid image reference", { Image: "UPPER CASE" }),
    invalidContainer("two mounts with the same target", {
      Mounts: [{ Target: "/a" }, { Target: "/a" }],
    }),
    invalidContainer("a mount of an unknown type", { Mounts: [{ Type: "magic", Target: "/a" }] }),
    invalidContainer("an unknown propagation", {
      Mounts: [{ Target: "/a", BindOptions: { Propagation: "magic" } }],
    }),
    invalidContainer("a health check interval of 1 ns", { Healthcheck: { Interval: 1 } }),
    invalidContainer("a health check timeout of 1 ns", { Healthcheck: { Timeout: 1 } }),
    invalidContainer("a negative count of retries", { Healthcheck: { Retries: -1 } }),
    invalidContainer("a secret without a file", { Secrets: [{ SecretID: "x", SecretName: "x" }] }),
    invalidContainer("a config without a file", { Configs: [{ ConfigID: "x", ConfigName: "x" }] }),
    invalidContainer("a secret that does not exist", { Secrets: [reference("Secret", "x", "x")] }),
    invalidContainer("secrets that do not exist", {
      Secrets: [reference("Secret", "x", "x"), reference("Secret", "y", "y")],
    }),
    invalidContainer("a config that does not exist", { Configs: [reference("Config", "x", "x")] }),
    invalidContainer("an empty credential spec", { Privileges: { CredentialSpec: {} } }),
    invalidContainer("two sources of a credential spec", {
      Privileges: { CredentialSpec: { File: "a", Registry: "b" } },
    }),
    invalidContainer(
      "a template with an unknown field",
      { Env: ["A={{.Nobody.Name}}"] },
      NO_GO_TYPES,
    ),
    invalidContainer("an unterminated template", { Hostname: "{{.Node" }, NO_GO_TYPES),
    invalidTask("an unknown restart condition", { RestartPolicy: { Condition: "perhaps" } }),
    invalidTask("a negative restart delay", { RestartPolicy: { Delay: -1 } }),
    invalidTask("a negative restart window", { RestartPolicy: { Window: -1 } }),
    invalidTask("a CPU limit that is too low", { Resources: { Limits: { NanoCPUs: 1 } } }),
    invalidTask("too little memory", { Resources: { Limits: { MemoryBytes: 1048576 } } }),
    invalidTask("too little memory reserved", { Resources: { Reservations: { MemoryBytes: 1 } } }),
    invalidTask(
      "an unknown constraint operator",
      {
        Placement: { Constraints: ["node.role>manager"] },
      },
      IS_4XX,
    ),
    invalidTask("an invalid constraint key", { Placement: { Constraints: ["no de==x"] } }, IS_4XX),
    invalidTask(
      "an invalid constraint value",
      { Placement: { Constraints: ["node.role==a&b"] } },
      IS_4XX,
    ),
    invalidTask("a network that does not exist", { Networks: [{ Target: "nobody" }] }, IS_4XX),
    invalidTask("attaching to the ingress network", { Networks: [{ Target: "ingress" }] }),
    invalidService("an unknown action on failure", { UpdateConfig: { FailureAction: "panic" } }),
    invalidService("an unknown order of updates", { UpdateConfig: { Order: "random" } }),
    invalidService("an unknown order of a rollback", { RollbackConfig: { Order: "random" } }),
    invalidService("a negative delay", { UpdateConfig: { Delay: -1 } }),
    invalidService("a negative monitor period", { UpdateConfig: { Monitor: -1 } }),
    invalidService("a ratio above one", { UpdateConfig: { MaxFailureRatio: 2 } }),
    invalidService("an unknown endpoint mode", { EndpointSpec: { Mode: "magic" } }),
    invalidService("published ports without a virtual address", {
      EndpointSpec: { Mode: "dnsrr", Ports: [{ TargetPort: 80, PublishedPort: 80 }] },
    }),
    invalidService("one port twice", {
      EndpointSpec: {
        Ports: [80, 80].map((PublishedPort) => ({
          TargetPort: 80,
          PublishedPort,
          PublishMode: "host",
        })),
      },
    }),
    setUp(CREATE, service("public", { EndpointSpec: published(8099) }), "public"),
    invalidService("a port that is taken", { EndpointSpec: published(8099) }),
    invalidService("a job with an update policy", {
      Mode: { ReplicatedJob: {} },
      UpdateConfig: {},
    }),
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

export const UPDATES: ErrorCaseGroup = {
  title: "Updating and reading services",
  cases: [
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
    get(
      "logs with an invalid since",
      "/services/{web}/logs?stdout=1&since=yesterday",
      NAMES_PARAMETER,
    ),
  ],
};
