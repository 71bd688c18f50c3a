import {
  Mount_Type,
  PortConfig_PublishMode,
  RestartPolicy_RestartCondition,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  makeAnnotations,
  makeContainerSpec,
  makeContainerSpec_DNSConfig,
  makeEndpointSpec,
  makeFileTarget,
  makeGlobalService,
  makeHealthConfig,
  makeMount,
  makeNetworkAttachmentConfig,
  makePlacement,
  makePortConfig,
  makeRestartPolicy,
  makeSecretReference,
  makeServiceSpec,
  makeTaskSpec,
  makeUpdateConfig,
  type ServiceSpec,
  type TaskSpec,
} from "../../../../model/generated/types.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { PROXY_NAME, PUBLISHED_PORTS } from "../../../../model/proxy/proxy-service.ts";
import { durationOf } from "../../../../model/time.ts";
import { GRACE_PERIOD_S, PORTS, SHUTDOWN_DELAY_S } from "./caddy-config.ts";
import { CONFIG_FILE } from "../../../../model/proxy/reload.ts";

export const CONFIG_SECRET_PREFIX = "skein-proxy-config-";
const NOBODY = "65534";

/** The fields of the proxy's spec that the leader maintains. Users may change all others. */
export interface Revision {
  readonly image: string;
  readonly constraints: readonly string[];
  readonly networkIds: readonly string[];
  readonly thumbprint: string | undefined;
  readonly hasProtectedRoutes: boolean;
}

/**
 * The short interval ends a start quickly. Later checks sleep, because each costs the engine an
 * exec, and engines before 25 have no separate interval for the start.
 */
const HEALTH_CHECK = makeHealthConfig({
  test: [
    "CMD-SHELL",
    `[ ! -e /tmp/up ] || sleep 10; wget -q -O /dev/null http://127.0.0.1:${PORTS.health}/ && touch /tmp/up`,
  ],
  interval: durationOf(500),
  timeout: durationOf(30_000),
  startPeriod: durationOf(60_000),
  retries: 3,
});

const CONTAINER = makeContainerSpec({
  command: ["caddy"],
  args: ["run", "--config", `/run/secrets/${CONFIG_FILE}`],
  // Caddy's heap is small, so at Go's default the collector runs many times a second under load.
  env: ["XDG_CONFIG_HOME=/tmp", "XDG_DATA_HOME=/tmp", "GOGC=200"],
  user: `${NOBODY}:${NOBODY}`,
  readOnly: true,
  mounts: [makeMount({ type: Mount_Type.TMPFS, target: "/tmp" })],
  capabilityDrop: ["ALL"],
  // The program in Caddy's image has this file capability, and does not start without it.
  capabilityAdd: ["CAP_NET_BIND_SERVICE"],
  // The proxy must not route packets between the networks that it joins.
  sysctls: { "net.ipv4.ip_forward": "0" },
  dnsConfig: makeContainerSpec_DNSConfig({
    // Nothing listens there. A removed service's name, such as tasks.web.shop, must not resolve outside.
    nameservers: ["127.0.0.1"],
    // One lookup blocks all of Caddy's others. Over TCP it fails at once while the daemon is down.
    options: ["use-vc", "timeout:1", "attempts:1"],
  }),
  healthcheck: HEALTH_CHECK,
  stopGracePeriod: durationOf((SHUTDOWN_DELAY_S + GRACE_PERIOD_S + 3) * 1000),
});

/** All nodes change at once. One that fails keeps its old task, and only a majority causes a rollback. */
const UPDATE = makeUpdateConfig({
  parallelism: 0,
  order: UpdateConfig_UpdateOrder.START_FIRST,
  failureAction: UpdateConfig_FailureAction.ROLLBACK,
  maxFailureRatio: 0.5,
  monitor: durationOf(5000),
});

export const INITIAL_SPEC = makeServiceSpec({
  annotations: makeAnnotations({
    name: PROXY_NAME,
    labels: { [LABELS.proxyManaged.key]: "true", [LABELS.mesh.key]: "local-first" },
  }),
  global: makeGlobalService(),
  task: makeTaskSpec({
    container: CONTAINER,
    restart: makeRestartPolicy({
      condition: RestartPolicy_RestartCondition.ANY,
      delay: durationOf(5000),
    }),
  }),
  update: UPDATE,
  rollback: { ...UPDATE, failureAction: UpdateConfig_FailureAction.CONTINUE },
  endpoint: makeEndpointSpec({
    ports: (["http", "https"] as const).map((name) =>
      makePortConfig({
        publishedPort: PUBLISHED_PORTS[name],
        targetPort: PORTS[name],
        publishMode: PortConfig_PublishMode.INGRESS,
      }),
    ),
  }),
});

export function withRevision(spec: ServiceSpec, revision: Revision, secretId: string): ServiceSpec {
  const { image, constraints, networkIds, thumbprint = "" } = revision;
  const { container = CONTAINER, placement } = spec.task;
  const config = makeSecretReference({
    secretId,
    secretName: CONFIG_SECRET_PREFIX + secretId,
    file: makeFileTarget({ name: CONFIG_FILE, uid: NOBODY, gid: NOBODY, mode: 0o400 }),
  });
  const task: TaskSpec = {
    ...spec.task,
    container: {
      ...container,
      // The managers add the digest to an image of the cluster's store.
      image: container.image.startsWith(`${image}@`) ? container.image : image,
      labels: { ...container.labels, [LABELS.proxyThumbprint.key]: thumbprint },
      secrets: [...container.secrets.filter(({ file }) => file?.name !== CONFIG_FILE), config],
    },
    placement: makePlacement({ ...placement, constraints: [...constraints] }),
    networks: networkIds.map((target) => makeNetworkAttachmentConfig({ target })),
  };
  const labels = withMarker(spec.annotations.labels, revision);
  return { ...spec, annotations: { ...spec.annotations, labels }, task };
}

/**
 * A downgraded manager can lead for a moment before it stops, and would drop every protection.
 * Without the marker that it knows, it takes the proxy for a user's service and leaves it alone.
 */
function withMarker(labels: Labels, { hasProtectedRoutes }: Revision): Labels {
  const [plain, protecting] = [LABELS.proxyManaged.key, LABELS.proxyProtecting.key];
  const others = Object.entries(labels).filter(([key]) => key !== plain && key !== protecting);
  return { [hasProtectedRoutes ? protecting : plain]: "true", ...Object.fromEntries(others) };
}
