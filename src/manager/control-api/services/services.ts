import { OperationalError } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import {
  UpdateServiceRequest_Rollback,
  makeCreateServiceResponse,
  makeGetServiceResponse,
  makeJobStatus,
  makeListServiceStatusesResponse,
  makeListServicesResponse,
  makeRemoveServiceResponse,
  makeService,
  makeUpdateServiceResponse,
  makeVersion,
  type Service,
  type ServiceSpec,
  type UpdateServiceRequest,
} from "../../../model/generated/types.ts";
import type { Caller } from "../../../model/access/caller.ts";
import { isJobSpec, modeOf } from "../../../model/task/service-mode.ts";
import { timestampOf } from "../../../model/time.ts";
import { newId } from "../../../system/entropy.ts";
import { serve, type Route, type CallContext } from "../../../system/rpc.ts";
import { ControlService } from "../../../wire/generated/services.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import { onBehalfOf, type ControlDeps } from "../control-deps.ts";
import { withDefaults } from "../../validation/defaults.ts";
import { candidatesByName, labelsOf, matchesCommon, nameOf } from "../../store/filters.ts";
import { notFound, unimplemented } from "../../validation/refuse.ts";
import { serviceStatus } from "./service-status.ts";
import { validateServiceSpec } from "../../validation/validate-service.ts";
import { TimeSlice } from "../../../system/async/pacing.ts";
import { checkSize, checkTaskBytes } from "./validate-size.ts";
import { pinStoredImage } from "../../images/image-use.ts";
import { checkProxyRemoval } from "../../validation/validate-proxy.ts";
import { withAutoscaledCount } from "../../../model/labels/autoscaling.ts";
import { checkSchedule } from "./jobs.ts";
import {
  recordRevision,
  removeRevisions,
  withCreator,
} from "../../replicated-store/records/revision-records.ts";
import { recordRouteSettings } from "../../replicated-store/features-in-use.ts";
import { shortened } from "../../../base/text.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { changeSpec, type SpecChange } from "../../specs/change-spec.ts";
import { checkSpec } from "../../specs/check-spec.ts";
import { checkServiceVersion } from "../spec-versions.ts";
import { checkEntryImage } from "../../validation/validate-entry.ts";

const MAX_AUTHOR_LENGTH = 200;

/** Routes for services. Checks against other objects run inside the transaction. */
export function serviceCalls(deps: ControlDeps): readonly Route[] {
  const { store } = deps;
  return [
    ...createRoutes(deps),
    serve(ControlService.GetService, async ({ serviceId, insertDefaults }) => {
      const service = getService(deps, serviceId);
      const result =
        insertDefaults && service.spec ? { ...service, spec: withDefaults(service.spec) } : service;
      return makeGetServiceResponse({ service: result });
    }),
    serve(ControlService.UpdateService, async (request, context) => {
      const { serviceId, spec } = request;
      const stored = store.view((tx) => tx.services.get(serviceId));
      validateServiceSpec(spec, labelsOf(stored?.spec?.annotations), stored?.spec);
      checkEntryImage(spec);
      const cause = request.rollback === UpdateServiceRequest_Rollback.PREVIOUS ? "rollback" : "";
      await changeService(deps, context, serviceId, cause, (tx) =>
        updateService(tx, { ...request, spec }, deps.clock.wallMs()),
      );
      return makeUpdateServiceResponse({ service: getService(deps, serviceId) });
    }),
    serve(ControlService.RemoveService, async ({ serviceId }, context) => {
      await store.update((tx) => {
        removeService(tx, serviceId);
      }, onBehalfOf(context));
      return makeRemoveServiceResponse();
    }),
    serve(ControlService.ListServices, async ({ filters }) => {
      const runtimes = filters?.runtimes ?? [];
      const services = store
        .view((tx) => candidatesByName(tx.services, filters?.names ?? []))
        .filter(
          ({ id, spec }) =>
            matchesCommon(filters, id, nameOf(spec?.annotations), labelsOf(spec?.annotations)) &&
            (runtimes.length === 0 || runtimes.includes(runtimeOf(spec))),
        );
      return makeListServicesResponse({ services });
    }),
    serve(ControlService.ListServiceStatuses, async ({ services }) => {
      const slice = new TimeSlice(deps.clock);
      const statuses = [];
      for (const id of services) {
        if (slice.isExpired) await slice.renew();
        statuses.push(store.view((tx) => serviceStatus(tx, id)));
      }
      return makeListServiceStatusesResponse({ statuses });
    }),
  ];
}

function createRoutes(deps: ControlDeps): readonly Route[] {
  const { entropy } = deps;
  return [
    serve(ControlService.CreateService, async ({ spec }, context) => {
      validateServiceSpec(spec);
      checkEntryImage(spec);
      const service = newService(newId(entropy), spec, deps.clock.wallMs());
      const options = onBehalfOf(context);
      await deps.store.update(
        (tx) => createService(tx, withCreator(service, authorOf(tx, options.caller)), spec),
        options,
      );
      return makeCreateServiceResponse({ service: getService(deps, service.id) });
    }),
  ];
}

/** Runs a client's change of a service, and records the revision in the same transaction. */
export function changeService(
  { store, clock }: ControlDeps,
  context: CallContext,
  serviceId: string,
  cause: string,
  change: (tx: WriteTx) => void,
): Promise<void> {
  const options = onBehalfOf(context);
  return store.update((tx) => {
    const before = tx.services.get(serviceId) ?? notFound("service", serviceId);
    change(tx);
    const author = authorOf(tx, options.caller);
    recordRevision(tx, serviceId, before, { at: timestampOf(clock.wallMs()), author, cause });
  }, options);
}

function authorOf(tx: ReadTx, { kind, name, via, stacks }: Caller): string {
  // All sockets have the same name.
  const role = stacks && kind === "local" ? " (deployer)" : "";
  const host = via === undefined ? "" : ` on ${nodeName(tx, via)}`;
  return `${kind}:${shortened(name, MAX_AUTHOR_LENGTH)}${role}${host}`;
}

export function newService(id: string, spec: ServiceSpec, nowMs: number): Service {
  const service = makeService({
    id,
    spec,
    specVersion: makeVersion(),
    jobStatus: isJobSpec(spec)
      ? makeJobStatus({
          jobIteration: makeVersion(),
          lastExecution: timestampOf(nowMs),
        })
      : undefined,
  });
  checkSize(service);
  return service;
}

export function createService(tx: WriteTx, service: Service, spec: ServiceSpec): void {
  checkSchedule(spec);
  checkSpec(tx, service.id, spec);
  checkTaskBytes(tx, spec);
  const name = nameOf(spec.annotations);
  if (tx.services.byName(name)) {
    throw new OperationalError(
      "alreadyExists",
      `name conflicts with an existing object: service ${name} already exists`,
    );
  }
  recordRouteSettings(tx, spec);
  tx.create("service", { ...service, spec: pinStoredImage(tx, withAutoscaledCount(spec)) });
}

export function updateService(
  tx: WriteTx,
  request: UpdateServiceRequest & { readonly spec: ServiceSpec },
  nowMs: number,
): void {
  const { serviceId, serviceVersion, spec, rollback } = request;
  const service = tx.services.get(serviceId) ?? notFound("service", serviceId);
  checkImmutableFields(service, spec);
  const isRollback = rollback === UpdateServiceRequest_Rollback.PREVIOUS;
  const change: SpecChange = isRollback ? { kind: "rollback" } : { kind: "update", spec };
  const next = changeSpec(tx, service, change, timestampOf(nowMs));
  if (next === service) return;
  checkServiceVersion(serviceVersion, service);
  storeService(tx, service, next);
}

/** Stores a result of `changeSpec`, after the checks of a client's input that need codecs or cron. */
export function storeService(tx: WriteTx, before: Service, next: Service): void {
  checkSchedule(next.spec, before.spec);
  checkSize(next);
  checkTaskBytes(tx, next.spec, before.spec);
  recordRouteSettings(tx, next.spec);
  tx.update("service", { ...next, spec: pinStoredImage(tx, next.spec) });
}

function getService({ store }: ControlDeps, id: string): Service {
  return store.view((tx) => tx.services.get(id)) ?? notFound("service", id);
}

function runtimeOf(spec: ServiceSpec | undefined): string {
  if (spec?.task?.attachment) return "attachment";
  return spec?.task?.generic?.kind ?? "container";
}

/** The orchestrator stops and removes the service's tasks afterwards. */
export function removeService(tx: WriteTx, id: string): void {
  if (!tx.services.get(id)) notFound("service", id);
  checkProxyRemoval(tx, id);
  tx.remove("service", id);
  removeRevisions(tx, id);
}

export function checkImmutableFields({ spec: old }: Service, spec: ServiceSpec): void {
  if (!old) return;
  // Migrating networks from the service spec to the task spec changes both fields.
  const moved = !deepEqual(old.task?.networks ?? [], spec.task?.networks ?? []);
  if (!moved && !deepEqual(old.networks, spec.networks)) {
    unimplemented("networks must be migrated to TaskSpec before being changed");
  }
  if (modeOf(old) !== modeOf(spec)) unimplemented("service mode change is not allowed");
  if (nameOf(old.annotations) !== nameOf(spec.annotations)) {
    unimplemented("renaming services is not supported");
  }
}
