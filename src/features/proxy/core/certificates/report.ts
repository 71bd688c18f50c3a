// Describes the certificates for `proxy ls`, `explain`, the board and the metrics.

import { durationText } from "../../../../model/duration-text.ts";
import {
  makeProxyProblem,
  type IssuanceFailure,
  type ManagedName,
  type ProxyProblem,
  type SiteCertificate,
} from "../../../../model/generated/types.ts";
import { DAY_MS, isRateLimit, retryAtMs } from "./failures.ts";
import { OWN, isDirectory, issuerFor, ownCertificateFor } from "./issuers.ts";
import { remedyFor, type NodeAddress } from "./remedies.ts";
import { obstacleOf, type CertificateState } from "./state.ts";
import { listNames } from "../../../../base/text.ts";

/** A user's certificate becomes a problem this long before it expires, or in its last third. */
const OWN_WARNING_MS = 21 * DAY_MS;
const SUPPLY = { advice: "To supply one:", command: "skein proxy cert add CHAIN-FILE KEY-FILE" };

export interface ReportInput extends CertificateState {
  readonly nodeAddresses: readonly NodeAddress[];
  readonly nowMs: number;
}

/** Names with the same key share the problem. */
interface Trouble extends Partial<Pick<ProxyProblem, "advice" | "command">> {
  readonly key: string;
  readonly title: (names: string) => string;
  readonly detail: string;
}

export interface NameReport {
  readonly name: string;
  readonly certificate: SiteCertificate | undefined;
  readonly isValid: boolean;
  /** A few words, such as "valid for 59 d". */
  readonly state: string;
  readonly trouble?: Trouble | undefined;
}

export function reportName(input: ReportInput, name: string): NameReport {
  const own = ownCertificateFor(input.own, name, input.nowMs);
  if (own) return reportOwn(own, name, input.nowMs);
  const record = input.managed.get(name);
  const base = validity(record?.current, name, input.nowMs);
  const report = (activity: string, trouble?: Trouble): NameReport => {
    const state = base.certificate ? `${base.state}, ${activity}` : activity;
    return { ...base, state, trouble };
  };
  const issuer = issuerFor(name, input.settings);
  if (issuer === OWN) return report("must be supplied", wildcardTrouble(name));
  if (record?.current && !record.isRequested && !record.next) return base;
  const failure = record?.isRequested ? obstacleOf(input, record, input.nowMs) : undefined;
  if (record && failure) {
    const { state } = remedyFor(failure, input.nodeAddresses);
    return report(state, failureTrouble(input, record, failure, base.isValid));
  }
  if (isDirectory(issuer) && !input.answersChallenges) return report("waiting for the proxy");
  return report(base.certificate ? "renewing" : "ordering");
}

export function reportOwn(certificate: SiteCertificate, name: string, nowMs: number): NameReport {
  const { id, notBeforeMs, notAfterMs } = certificate;
  const base = validity(certificate, name, nowMs);
  const leftMs = notAfterMs - nowMs;
  if (leftMs > Math.min(OWN_WARNING_MS, (notAfterMs - notBeforeMs) / 3)) return base;
  const when = base.isValid ? `expires in ${durationText(leftMs)}` : "has expired";
  const trouble = {
    key: `certificate-expiry/${id}`,
    title: (names: string) => `The certificate of ${names} ${when}`,
    detail: `Skein does not renew supplied certificates. Supply a new one, or remove it with "skein proxy cert rm ${id}".`,
    ...SUPPLY,
  };
  return { ...base, trouble };
}

function validity(
  certificate: SiteCertificate | undefined,
  name: string,
  nowMs: number,
): NameReport {
  const leftMs = (certificate?.notAfterMs ?? 0) - nowMs;
  const state = leftMs > 0 ? `valid for ${durationText(leftMs)}` : "expired";
  return { name, certificate, isValid: leftMs > 0, state };
}

function wildcardTrouble(name: string): Trouble {
  return {
    key: `certificate/${name}`,
    title: () => `${name} needs a supplied certificate`,
    detail: "A public CA issues wildcards only after a DNS challenge, which Skein does not answer.",
    ...SUPPLY,
  };
}

function failureTrouble(
  { nodeAddresses, nowMs }: ReportInput,
  record: ManagedName,
  failure: IssuanceFailure,
  isValid: boolean,
): Trouble {
  const { cause, fix } = remedyFor(failure, nodeAddresses);
  const waitMs = retryAtMs(failure, nowMs) - nowMs;
  const subject = failure === record.failure ? record.name : `account/${failure.kind}`;
  const sentences = [
    `The error was: ${failure.detail.replace(/[. ]*$/, "")}.`,
    fix,
    ...(isValid ? ["The current certificate keeps serving."] : []),
    waitMs > 0 ? `The next attempt is in ${durationText(waitMs)}.` : "The next attempt is due.",
  ];
  return {
    key: `${isValid ? "renewal" : "certificate"}/${subject}`,
    title: (names) =>
      `${isValid ? "Cannot renew the certificate of" : "No certificate for"} ${names}: ${cause}`,
    detail: sentences.join(" "),
    ...(!isRateLimit(failure) && {
      advice: "To try again at once:",
      command: `skein proxy cert renew ${record.name}`,
    }),
  };
}

export function certificateProblems(
  reports: readonly NameReport[],
  serviceIdsOf: (names: readonly string[]) => readonly string[],
): readonly ProxyProblem[] {
  const groups = new Map<string, { trouble: Trouble; isUrgent: boolean; names: string[] }>();
  for (const { name, trouble, isValid } of reports) {
    if (!trouble) continue;
    const group = groups.get(trouble.key) ?? { trouble, isUrgent: !isValid, names: [] };
    group.names.push(name);
    groups.set(trouble.key, group);
  }
  return Array.from(groups.values(), ({ trouble, isUrgent, names }) =>
    makeProxyProblem({
      ...trouble,
      title: trouble.title(listNames(names)),
      serviceIds: serviceIdsOf(names),
      isUrgent,
    }),
  );
}
