import {
  get,
  post,
  make,
  template,
  service,
  CREATE,
  wrong,
  wrongTask,
  wrongContainer,
  SAYS_WHAT,
  SAYS_WHICH,
  IS_4XX,
  type BadAsks,
} from "./error-case.ts";

export const SERVICES: BadAsks = {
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

export const UPDATES: BadAsks = {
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
