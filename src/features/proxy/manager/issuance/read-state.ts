import { namesAwaitingDns } from "../../../../manager/control-api/services/entry.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { isDown } from "../../../../model/node/condition.ts";
import { routedHosts } from "../../../../model/proxy/routes.ts";
import type { ProxySettings } from "../../../../model/proxy/settings.ts";
import type { ReportInput } from "../../core/certificates/report.ts";
import type { CertificateState } from "../../core/certificates/state.ts";
import { answersChallenges } from "../../core/plan/proxy-state.ts";
import { storedCertificates } from "./records.ts";
import { allTokens } from "../../../../manager/access/token-records.ts";

export function readState(tx: ReadTx, settings: ProxySettings): CertificateState {
  const stored = storedCertificates(tx);
  return {
    ...stored,
    settings,
    hosts: routedHosts(tx.services.all()),
    answersChallenges: !!stored.account && answersChallenges(tx, stored.account.thumbprint),
    awaitingDns: namesAwaitingDns(tx),
    previewDomains: allTokens(tx).flatMap(({ domain }) => domain || []),
  };
}

export function readReportInput(tx: ReadTx, settings: ProxySettings, nowMs: number): ReportInput {
  const nodeAddresses = tx.nodes.all().map((node) => ({
    address: node.status.addr,
    isDown: isDown(node),
  }));
  return { ...readState(tx, settings), nodeAddresses, nowMs };
}
