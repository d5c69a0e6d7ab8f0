// Finds an object's source manifest in its Helm release, its kubectl annotation or the bot's last `apply`.

import { isJsonObject, type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { readJson } from "../../../core/json/read-json.ts";
import { fullName, requestAnnotation } from "../../../core/kube/kube.ts";
import { objectChanges } from "../../../core/records/plan.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { toComparable } from "../../../kubernetes/drifted.ts";
import { applyManager } from "../../../kubernetes/field-managers.ts";
import { listIn } from "../../../kubernetes/live/cluster-scope.ts";
import type { ClusterCheckContext } from "../../../kubernetes/live/in-clusters.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { lastAppliedAnnotation } from "../../../kubernetes/normalise.ts";
import { formatTitle } from "./fixes.ts";

export interface DeclaredManifest {
  readonly manifest: JsonObject;
  /** Names the source, to complete the phrase "differs from …". */
  readonly source: string;
  /** It came from a Secret: none of its values may be shown. */
  readonly isSecret?: true;
}

/** A string says why the manifest can't be read. Null means that no manifest is known. */
type ManifestLookup = DeclaredManifest | string | null;
type Release = ReadonlyMap<string, JsonObject> | string;

/** How far a cluster's clock may be ahead of the bot's. */
const skewMs = 60_000;

const annotation = ({ object }: Live, name: string): string => textAt(object, "metadata", "annotations", name);

/** Returns a function that finds an object's manifest. It reads each Helm release once, for the given kinds. */
export function createManifestFinder(
  context: ClusterCheckContext,
  kinds: readonly string[],
): (live: Live) => Promise<ManifestLookup> {
  const releases = new Map<string, Promise<Release>>();
  return async (live) => {
    const name = annotation(live, "meta.helm.sh/release-name");
    if (name === "") return readLastApplied(live) ?? findManifestAppliedByBot(context, live);
    const namespace = annotation(live, "meta.helm.sh/release-namespace") || (live.ref.namespace ?? "");
    const source = `Helm release ${namespace}/${name}`;
    const pendingRelease = releases.get(source) ?? readRelease(context, { namespace, name }, kinds);
    releases.set(source, pendingRelease);
    const release = await pendingRelease;
    if (typeof release === "string") return `${source}: ${release}`;
    const manifest = release.get(formatTitle(live.ref));
    return manifest === undefined ? null : { manifest, source, isSecret: true };
  };
}

function readLastApplied(live: Live): ManifestLookup {
  const text = annotation(live, lastAppliedAnnotation);
  if (text === "") return null;
  const parsed = readJson(text);
  if (parsed.kind !== "json") return `${formatTitle(live.ref)}: its last-applied annotation ${parsed.problem}.`;
  const manifest = parsed.value;
  // Operators copy their own resource's annotations to what they create.
  return isJsonObject(manifest) && manifest.kind === live.ref.kind.kind
    ? { manifest, source: "its last applied manifest" }
    : null;
}

async function findManifestAppliedByBot({ ports }: ClusterCheckContext, live: Live): Promise<ManifestLookup> {
  const applied = listAt(live.object, "metadata", "managedFields").find(
    (entry) => textAt(entry, "manager") === applyManager && textAt(entry, "operation") === "Apply",
  );
  if (annotation(live, requestAnnotation) === "") return null;
  const object = fullName(live.ref);
  const requests = await ports.requests.list({ object, states: ["done"], limit: 20 });
  const request = requests.find(({ invocation, execution }) => invocation.verb === "apply" && execution !== null);
  // Somebody applied another manifest since, and the server keeps no copy of it.
  if (request === undefined || Date.parse(textAt(applied, "time")) > (request.endedAt ?? 0) + skewMs) return null;
  const denial = ports.checks.denies("request", [], { id: request.id });
  if (denial !== null) return `Manifests that the bot applied: ${denial}`;
  // The typed manifest is erased when a request ends. The result that its approvers saw stays.
  const change = objectChanges(request.plan.changes).find((entry) => fullName(entry.object) === object);
  const after = (change?.shown ?? change)?.after;
  return isJsonObject(after) ? { manifest: toComparable(after), source: `what ${request.id} applied` } : null;
}

async function readRelease(
  { cluster, ports }: ClusterCheckContext,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  kinds: readonly string[],
): Promise<Release> {
  if (![namespace, name].every((word) => /^[a-z0-9][a-z0-9.-]{0,62}$/.test(word))) return "Its name is not valid.";
  const place = { cluster: cluster.info.name, namespace };
  const listDenial = ports.checks.denies("get", [listIn(cluster, namespace, "secret")], { ...place, kind: "secrets" });
  if (listDenial !== null) return listDenial;
  const kind = await cluster.kindOfManifest("v1", "Secret");
  if (isRefusal(kind)) return kind.message;
  const deployed = await cluster.table({
    kind,
    namespace,
    labelSelector: `owner=helm,status=deployed,name=${name}`,
    limit: 100,
  });
  if (isRefusal(deployed)) return deployed.message;
  const [newest] = deployed.rows.toSorted((a, b) => b.name.localeCompare(a.name, "en", { numeric: true }));
  if (newest === undefined) return "No Secret holds a deployed revision.";
  const secret = { ...place, kind, name: newest.name, uid: "" };
  const denial = ports.checks.denies("describe", [{ kind: "object", object: secret }]);
  if (denial !== null) return denial;
  const text = await cluster.helmManifestIn(secret, kinds);
  if (isRefusal(text)) return text.message;
  const documents = text === null ? null : await ports.manifests.read(text);
  // The parser's error message may quote the manifest.
  if (documents === null || isRefusal(documents)) return "Its manifest can't be read.";
  const keyOf = (object: JsonObject): string =>
    `${textAt(object, "kind")} ${textAt(object, "metadata", "namespace") || namespace}/${textAt(object, "metadata", "name")}`;
  return new Map(documents.map(({ content }) => [keyOf(content), content]));
}
