// Finds the risks of a custom resource from the risk catalogue, and flags kinds that are not in it.

import type { V1Scale } from "@kubernetes/client-node";
import { onlyStopsSyncing } from "../../changes/stops-syncing.ts";
import { sameJson } from "../../core/json/digest.ts";
import type { Json } from "../../core/json/json.ts";
import { at, isJsonObject, type Kube } from "../../core/kube/fields.ts";
import type { RiskFact, RiskKind } from "../../core/policy/risk.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Effect } from "./catalogue/controller.ts";
import { catalogueEffects, isCustomKind } from "./catalogue/index.ts";
import { nameOf, type RiskFamily, riskFact } from "./fact.ts";
import { listHosts } from "./hosts.ts";
import { describeOpening, describeRerouting } from "./openings.ts";

interface EffectRisk {
  readonly kind: RiskKind;
  readonly level: RiskFact["level"];
  /** Follows the object's name. */
  readonly text: string;
  readonly on: readonly PreviewedChange["operation"][];
}

const allOperations = ["create", "update", "delete"] as const;
const writes = ["create", "update"] as const;

export const effectFacts: Readonly<Record<Exclude<Effect, "nothing">, EffectRisk>> = {
  entrance: { kind: "network-exposure", level: "high", text: "lets traffic in from outside", on: writes },
  traffic: { kind: "network-exposure", level: "high", text: "decides who may reach whom", on: allOperations },
  pods: { kind: "runs-code", level: "low", text: "runs code in pods", on: writes },
  elsewhere: {
    kind: "runs-code",
    level: "high",
    on: writes,
    text: "brings what is kept elsewhere, which this plan does not show",
  },
  nodes: { kind: "runs-code", level: "high", text: "decides what runs on nodes or in proxies", on: writes },
  rights: { kind: "rbac-change", level: "high", text: "decides who may do what", on: allOperations },
  admission: { kind: "admission-webhook", level: "high", text: "decides what the cluster admits", on: allOperations },
  kinds: { kind: "api-extension", level: "high", text: "decides what kinds of object there are", on: allOperations },
  certificates: {
    kind: "certificate-approval",
    level: "high",
    text: "decides whose certificates count",
    on: allOperations,
  },
  secrets: { kind: "secret-change", level: "medium", text: "writes Secrets or hands them on", on: writes },
  data: { kind: "data-loss", level: "high", text: "may take its data with it", on: ["delete"] },
  erases: { kind: "data-loss", level: "high", text: "deletes data", on: ["create"] },
};

export const cataloguedRisks: RiskFamily = (change) => {
  const { kind } = change.object;
  if (!isCustomKind(kind)) return [];
  const effects = catalogueEffects(kind);
  if (effects === null) {
    const message = `${nameOf(change)} is not classified: what the controller of ${kind.kind}.${kind.group} does with it is not known here.`;
    return [{ ...riskFact("not-classified", "medium", message, change), catalogued: true }];
  }
  if (change.operation === "update" && sameJson(comparedContent(change.before), comparedContent(change.after)))
    return [];
  return effects.flatMap((effect) => (effect === "nothing" ? [] : toRiskFacts(effect, change)));
};

function toRiskFacts(effect: Exclude<Effect, "nothing">, change: PreviewedChange): readonly RiskFact[] {
  const { kind, level, text, on } = effectFacts[effect];
  if (!on.includes(change.operation)) return [];
  const namesHosts = effect === "entrance" && listHosts(change.after).length > 0;
  const effectText = namesHosts ? (describeOpening(change) ?? describeRerouting(change)) : text;
  // A suspension deploys nothing, so it should not look alarming. A rule on this risk still stops it.
  const isKnown = effect === "elsewhere" && onlyStopsSyncing(change.before, change.after);
  const knownFields = isKnown ? ({ isKnown, countsAsNew: true } as const) : {};
  return [{ ...riskFact(kind, level, `${nameOf(change)} ${effectText}.`, change), catalogued: true, ...knownFields }];
}

/** The object without its metadata, status and replica count. */
function comparedContent(object: Kube<V1Scale> | null): Json {
  const { metadata: _metadata, status: _status, spec: _spec, ...others } = object ?? {};
  const spec = at(object, "spec");
  if (!isJsonObject(spec)) return { ...others, spec: spec ?? null };
  const { replicas: _replicas, ...kept } = spec;
  return { ...others, spec: kept };
}
