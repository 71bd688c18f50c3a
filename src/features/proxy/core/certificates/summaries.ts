import {
  makeCertificateSummary,
  type CertificateSummary,
} from "../../../../model/generated/types.ts";
import { problemText } from "../../../../model/proxy/status-text.ts";
import { isSupplied, issuerFor, ownCertificateFor } from "./issuers.ts";
import { renewAtMs } from "./renewal.ts";
import {
  certificateProblems,
  reportName,
  reportOwn,
  type NameReport,
  type ReportInput,
} from "./report.ts";

/** Lists the stored certificates, and the routes' names that have none yet. */
export function certificateSummaries(input: ReportInput): readonly CertificateSummary[] {
  const { hosts, own, managed, settings, nowMs } = input;
  const used = new Set(hosts.map((name) => ownCertificateFor(own, name, nowMs)));
  const supplied = own.map((each) => {
    const summary = summaryOf(reportOwn(each, each.names[0] ?? "", nowMs));
    return used.has(each) ? summary : { ...summary, state: "unused", problem: "" };
  });
  const names = hosts.filter((name) => !isSupplied(own, name));
  const obtained = names.map((name) => {
    const record = managed.get(name);
    const summary = summaryOf(reportName(input, name));
    const issuer = summary.issuer || issuerFor(name, settings);
    return { ...summary, issuer, renewAtMs: record ? renewAtMs(record) : 0 };
  });
  const unused = [...managed.values()].flatMap(({ name, current }) =>
    current && !names.includes(name) ? makeCertificateSummary({ ...current, state: "unused" }) : [],
  );
  const order = ({ names: [first], id }: CertificateSummary): string => `${first} ${id}`;
  return [...supplied, ...obtained, ...unused].sort((a, b) => (order(a) < order(b) ? -1 : 1));
}

function summaryOf(report: NameReport): CertificateSummary {
  const problem = certificateProblems([report], () => [])
    .map(problemText)
    .join("");
  const { name, certificate, state } = report;
  return makeCertificateSummary({ names: [name], ...certificate, state, problem });
}
