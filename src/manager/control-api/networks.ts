import { OperationalError } from "../../base/errors.ts";
import { parseIpAddress, parseIpSubnet } from "../../model/ip-address.ts";
import {
  TaskState,
  makeCreateNetworkResponse,
  makeGetNetworkResponse,
  makeListNetworksResponse,
  makeNetwork,
  makeRemoveNetworkResponse,
  type IPAMOptions,
  type Network,
  type NetworkSpec,
} from "../../model/generated/types.ts";
import { NETWORK_STATUS_TYPE } from "../../model/network-status.ts";
import { newId } from "../../system/entropy.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { allocateNetwork } from "../allocator/allocate-network.ts";
import { isIngress, needsIngress } from "../allocator/attachments.ts";
import { networkStatus } from "../allocator/network-status.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { onBehalfOf, type ControlDeps } from "./control-deps.ts";
import { labelsOf, matchesCommon, nameOf } from "../store/filters.ts";
import { invalid, notFound, precondition, unimplemented } from "../validation/refuse.ts";
import { validateCount, validateName } from "../validation/validate-common.ts";
import { isProxy } from "../../model/proxy/proxy-service.ts";
import { untilProxyLeft } from "./services/proxy-networks.ts";
import { encryptsOverlays } from "../../model/labels/encryption.ts";
import { ENCRYPTED_OPTION } from "../../model/overlay-options.ts";
import { hostBridgeOf } from "../../model/host-bridge.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { checkGates } from "../validation/validate-features.ts";

const PREDEFINED_LABEL = "com.docker.swarm.predefined";
/** Each subnet is compared with all others in the cluster. */
const MAX_SUBNETS = 64;

/**
 * Routes for networks. Subnets and VXLAN ids are allocated in the creating transaction, so that the
 * caller receives allocation errors. The error texts are Swarm's: clients match on them.
 * Source: swarmkit manager/controlapi/network.go.
 */
export function networkCalls(deps: ControlDeps): readonly Route[] {
  const { store, entropy } = deps;
  return [
    serve(ControlService.CreateNetwork, async ({ spec }, context) => {
      validateNetworkSpec(spec);
      const id = newId(entropy);
      const network = await store.update((tx) => {
        createNetwork(tx, id, spec);
        return tx.networks.get(id);
      }, onBehalfOf(context));
      return makeCreateNetworkResponse({ network });
    }),
    serve(ControlService.GetNetwork, async ({ networkId, name, appdata }) => {
      const network = store.view((tx) => tx.networks.get(networkId) ?? tx.networks.byName(name));
      if (!network) return notFound("network", networkId || name);
      if (appdata?.typeUrl !== NETWORK_STATUS_TYPE) return makeGetNetworkResponse({ network });
      const status = store.view((tx) => networkStatus(network, tx));
      const extra = { ...appdata, value: new TextEncoder().encode(JSON.stringify(status)) };
      return makeGetNetworkResponse({ network: { ...network, extra } });
    }),
    serve(ControlService.ListNetworks, async ({ filters }) => {
      const networks = store
        .view((tx) => tx.networks.all())
        .filter(({ id, spec }) =>
          matchesCommon(filters, id, nameOf(spec.annotations), labelsOf(spec.annotations)),
        );
      return makeListNetworksResponse({ networks });
    }),
    serve(ControlService.RemoveNetwork, async ({ networkId, name }, context) => {
      const found = store.view((tx) => tx.networks.get(networkId) ?? tx.networks.byName(name));
      if (found) await untilProxyLeft(deps, found.id, context.signal);
      await store.update((tx) => {
        const network = tx.networks.get(networkId) ?? tx.networks.byName(name);
        if (!network) return notFound("network", networkId || name);
        checkRemovable(tx, network);
        tx.remove("network", network.id);
      }, onBehalfOf(context));
      return makeRemoveNetworkResponse();
    }),
  ];
}

export function createNetwork(tx: WriteTx, id: string, spec: NetworkSpec): void {
  checkCreation(tx, spec);
  const allocation = allocateNetwork(
    makeNetwork({ id, spec }),
    tx.networks.all(),
    tx.clusters.all()[0],
    tx.nodes.all(),
  );
  if (!allocation.ok) invalid(allocation.error);
  tx.create("network", allocation.value);
}

export function validateNetworkSpec(spec: NetworkSpec | undefined): asserts spec is NetworkSpec {
  if (!spec) invalid("spec: a network spec must be provided");
  const driver = spec.driverConfig;
  if (spec.ingress && driver && driver.name !== "" && driver.name !== "overlay") {
    unimplemented("only overlay driver is currently supported for ingress network");
  }
  if (spec.attachable && spec.ingress) invalid("ingress network cannot be attachable");
  validateName(spec.annotations);
  if (driver?.name === "") invalid("driver name: if driver is specified name is required");
  validateAddresses(spec.ipam);
}

function validateAddresses(ipam: IPAMOptions | undefined): void {
  validateCount("IPAM.Config", ipam?.configs, MAX_SUBNETS);
  for (const { subnet, range, gateway } of ipam?.configs ?? []) {
    if (subnet !== "" && !parseIpSubnet(subnet))
      invalid(`ipam configuration: invalid subnet ${subnet}`);
    if (range !== "" && !parseIpSubnet(range))
      invalid(`ipam configuration: invalid range ${range}`);
    if (gateway !== "" && !parseIpAddress(gateway)) {
      invalid(`ipam configuration: invalid gateway ${gateway}`);
    }
  }
}

function checkCreation(tx: ReadTx, spec: NetworkSpec): void {
  const name = nameOf(spec.annotations);
  if (tx.networks.byName(name)) {
    throw new OperationalError("alreadyExists", `network with name ${name} already exists`, {
      reason: "networkExists",
    });
  }
  if (
    spec.driverConfig?.options[ENCRYPTED_OPTION] === "false" &&
    encryptsOverlays(tx.clusters.all()[0])
  )
    invalid(
      `option ${ENCRYPTED_OPTION}=false: this swarm encrypts all networks. Remove the option`,
    );
  if (hostBridgeOf(spec.annotations.labels)) checkGates(tx, [GATES.hostBridges]);
  const existingIngress = spec.ingress ? tx.networks.all().find(isIngress) : undefined;
  if (existingIngress) {
    throw new OperationalError(
      "alreadyExists",
      `ingress network (${existingIngress.id}) is already present`,
    );
  }
}

function checkRemovable(tx: ReadTx, network: Network): void {
  const { id, spec } = network;
  if (labelsOf(spec.annotations)[PREDEFINED_LABEL] === "true") {
    const name = nameOf(spec.annotations);
    precondition(`${name} is a pre-defined network and cannot be removed`);
  }
  if (isIngress(network)) {
    const user = tx.services.all().find((service) => needsIngress(service.spec.endpoint));
    if (user) {
      precondition(`ingress network cannot be removed because service ${user.id} depends on it`);
    }
    return;
  }
  const users = tx.services.using("network", id);
  const service = users.find((each) => !isProxy(each.spec.annotations)) ?? users[0];
  if (service) precondition(`network ${id} is in use by service ${service.id}`);
  const task = tx.tasks.using("network", id).find(({ desiredState, status }) => {
    const state = status.state;
    return desiredState <= TaskState.RUNNING && state <= TaskState.RUNNING;
  });
  if (task) precondition(`network ${id} is in use by task ${task.id}`);
}
