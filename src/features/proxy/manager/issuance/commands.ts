// The calls behind `skein proxy cert`.

import { OperationalError } from "../../../../base/errors.ts";
import { shortened } from "../../../../base/text.ts";
import type { ReadTx, UpdateOptions } from "../../../../manager/store/store.ts";
import { invalid, precondition } from "../../../../manager/validation/refuse.ts";
import { durationText } from "../../../../model/duration-text.ts";
import {
  makeCertificateSummary,
  type AddCertificateRequest,
  type CertificateSummary,
  type IssuanceFailure,
  type ManagedName,
  type SiteCertificate,
} from "../../../../model/generated/types.ts";
import { proxySettings } from "../../../../model/proxy/settings.ts";
import { newId } from "../../../../system/entropy.ts";
import { isRateLimit, isWaiting } from "../../core/certificates/failures.ts";
import { OWN, isDirectory, isSupplied } from "../../core/certificates/issuers.ts";
import type { ReportInput } from "../../core/certificates/report.ts";
import { obstacleOf, wantedIssuers } from "../../core/certificates/state.ts";
import { certificateSummaries } from "../../core/certificates/summaries.ts";
import { changeAccount, viewAccount } from "./account.ts";
import { readReportInput } from "./read-state.ts";
import { CERTIFICATES, MANAGED_NAMES, changeName, storeKey } from "./records.ts";
import type { IssuanceDeps } from "./seams.ts";

const MAX_OWN = 250;

export { clusterRoot } from "./cluster-ca.ts";

function inputOf(tx: ReadTx, { clock }: IssuanceDeps): ReportInput {
  const settings = proxySettings(tx.clusters.all()[0]) ?? precondition("the proxy was disabled");
  return readReportInput(tx, settings, clock.wallMs());
}

export function listCertificates(deps: IssuanceDeps): readonly CertificateSummary[] {
  return deps.store.view((tx) => certificateSummaries(inputOf(tx, deps)));
}

export async function addCertificate(
  deps: IssuanceDeps,
  request: AddCertificateRequest,
  options: UpdateOptions,
): Promise<CertificateSummary> {
  const { facts, key } = await deps.crypto.inspect(request.chain, request.key);
  const storedMs = deps.clock.wallMs();
  if (facts.notAfterMs <= storedMs) {
    invalid(`the certificate expired ${durationText(storedMs - facts.notAfterMs)} ago`);
  }
  if (facts.notBeforeMs > storedMs) {
    invalid(
      `the certificate becomes valid in ${durationText(facts.notBeforeMs - storedMs)}: add it then`,
    );
  }
  const isReplaced = ({ names }: SiteCertificate): boolean =>
    names.every((name) => facts.names.includes(name));
  await deps.store.update((tx) => {
    const { own } = inputOf(tx, deps);
    if (own.filter((each) => !isReplaced(each)).length >= MAX_OWN) {
      precondition(
        `the cluster has ${MAX_OWN} supplied certificates: remove one with "skein proxy cert rm"`,
      );
    }
    for (const { id } of own.filter(isReplaced)) CERTIFICATES.write(tx, id, undefined);
    const keySecretId = newId(deps.entropy);
    storeKey(tx, keySecretId, key);
    CERTIFICATES.write(tx, facts.id, { ...facts, keySecretId, storedMs, issuer: OWN });
  }, options);
  return listCertificates(deps).find(({ id }) => id === facts.id) ?? makeCertificateSummary(facts);
}

export function removeCertificate(
  deps: IssuanceDeps,
  reference: string,
  options: UpdateOptions,
): Promise<void> {
  return deps.store.update((tx) => {
    const input = inputOf(tx, deps);
    const own = input.own.filter(({ id, names }) =>
      [id, ...names].includes(reference.toLowerCase()),
    );
    if (own.length > 1) {
      invalid(
        `${reference} has several certificates: use one of the IDs ${own.map(({ id }) => id).join(", ")}`,
      );
    }
    if (own[0]) return CERTIFICATES.write(tx, own[0].id, undefined);
    const { name } = findManaged(input, reference) ?? unknown(reference);
    if (wantedIssuers(input).has(name)) {
      precondition(
        `a route uses ${name}: remove the route first, or run "skein proxy cert renew ${name}"`,
      );
    }
    return MANAGED_NAMES.write(tx, name, undefined);
  }, options);
}

/** Ends every wait except for a rate limit. The failures stay, so that the next backoff is longer. */
export function renewCertificate(
  deps: IssuanceDeps,
  reference: string,
  options: UpdateOptions,
): Promise<void> {
  return deps.store.update((tx) => {
    const input = inputOf(tx, deps);
    const { nowMs, own } = input;
    if (own.some(({ id }) => id === reference) || isSupplied(own, reference.toLowerCase())) {
      precondition(
        `the certificate of ${reference} was supplied: replace it with "skein proxy cert add"`,
      );
    }
    const record = findManaged(input, reference) ?? unknown(reference);
    if (record.unusedSinceMs > 0) precondition(`no route uses the certificate of ${record.name}`);
    const obstacle = obstacleOf(input, record, nowMs);
    if (obstacle && isRateLimit(obstacle) && isWaiting(obstacle, nowMs)) {
      precondition(
        `the ACME server's rate limit lasts for another ${durationText(obstacle.retryAtMs - nowMs)}`,
      );
    }
    const ended = (failure: IssuanceFailure | undefined): IssuanceFailure | undefined =>
      failure && !isRateLimit(failure) ? { ...failure, retryAtMs: 0 } : failure;
    changeName(tx, record.name, { isRequested: !record.next, failure: ended(record.failure) });
    const view = isDirectory(record.issuer) && viewAccount(tx);
    if (view) changeAccount(tx, view, ({ failure }) => ({ failure: ended(failure) }));
  }, options);
}

function findManaged({ managed }: ReportInput, reference: string): ManagedName | undefined {
  const byId = [...managed.values()].find(({ current }) => current?.id === reference);
  return byId ?? managed.get(reference.toLowerCase());
}

function unknown(reference: string): never {
  const message = `certificate ${shortened(reference, 300)} not found: "skein proxy cert ls" lists the names and IDs`;
  throw new OperationalError("notFound", message);
}
