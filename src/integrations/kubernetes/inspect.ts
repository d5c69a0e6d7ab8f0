// Inspects one cluster for `doctor`: reachability, version, clock skew and the bot's permissions.

import type { ClusterConfig } from "../../core/config/config.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { Access, ClusterNames } from "../../core/kube/access.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { OwnSecrets } from "../../core/secrets/own-secrets.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { canI } from "./access.ts";
import { Api, defaultTiming } from "./api.ts";
import { connect } from "./connect.ts";
import { readClusterUid } from "./identity.ts";
import { ClusterHttp } from "./request.ts";

export interface InspectedCluster {
  readonly name: string;
  /** The problem, or null if the cluster answers normally. */
  readonly trouble: string | null;
  /** Set if the problem comes from a call. */
  readonly refusal?: Refusal;
  /** The cluster was not called at all. */
  readonly isKubeconfigRefused?: true;
  /** "" while unknown. */
  readonly version: string;
  /**
   * How far this machine's clock is ahead of the server's, in ms, with a precision of one second. null if the server
   * sent no time.
   */
  readonly aheadMs: number | null;
  /** How long the call for the time took. `aheadMs` may be wrong by half of it. */
  readonly roundTripMs: number;
  /** The exec plugin or the cloud that gives the credentials, if one does. */
  readonly signsInBy?: string;
  /** The bot's user name there, if the cluster reports it. */
  readonly user?: string;
  /** The uid of the namespace kube-system, which identifies the cluster. Absent if the bot may not read it. */
  readonly uid?: string;
  /** Reviews the access of the bot, or else of `user` in `groups`. Returns null if the cluster does not answer. */
  may(access: Access, user?: string, groups?: readonly string[]): Promise<boolean | null>;
  /** Reads an object with the bot's own rights. Returns null if there is none, or no connection. */
  read(path: string): Promise<JsonObject | null | Refusal>;
  close(): Promise<void>;
}

/** Never throws: a problem with the kubeconfig or the connection is returned in `trouble`. */
export async function inspectCluster(
  config: ClusterConfig,
  deps: { readonly clock: Clock; readonly version: string; readonly ownSecrets?: OwnSecrets },
): Promise<InspectedCluster> {
  const defaults = {
    name: config.name,
    version: "",
    aheadMs: null,
    roundTripMs: 0,
    may: async () => null,
    read: async () => null,
    close: async () => undefined,
  };
  try {
    const connection = await connect(config.access, deps.clock, config.publicServer, deps.ownSecrets);
    const http = new ClusterHttp(connection, deps.clock, deps.version);
    const api = new Api(config.name, http, defaultTiming);
    // A slow sign-in must not count as a difference between the clocks. The call below reports its failure.
    if (connection.signsInBy !== null) await connection.authorize().catch(() => undefined);
    const sentAt = deps.clock.now();
    const answer = await http.send({ method: "GET", path: "/version", deadlineMs: defaultTiming.callMs });
    const roundTripMs = deps.clock.now() - sentAt;
    const seenAt = sentAt + roundTripMs / 2;
    const body = api.bodyOf(answer, "/version");
    const date = answer.kind === "answer" ? Date.parse(answer.header("date")) : Number.NaN;
    return {
      name: config.name,
      trouble: isRefusal(body) ? body.message : null,
      ...(isRefusal(body) && { refusal: body }),
      version: isRefusal(body) ? "" : textAt(body, "gitVersion"),
      aheadMs: Number.isNaN(date) ? null : seenAt - date,
      roundTripMs,
      ...(connection.signsInBy !== null && { signsInBy: connection.signsInBy }),
      ...(!isRefusal(body) && (await identify(api))),
      async may(access, user, groups = []) {
        const allowed = await canI(api, user === undefined ? null : { user, uid: null, groups, extra: {} }, access);
        return isRefusal(allowed) ? null : allowed.allowed;
      },
      async read(path) {
        const found = await http.send({ method: "GET", path, deadlineMs: defaultTiming.callMs });
        if (found.kind === "answer" && found.status === 404) return null;
        const object = api.bodyOf(found, path);
        return isRefusal(object) ? object : mapAt(object);
      },
      close: () => connection.close(),
    };
  } catch (error) {
    return { ...defaults, trouble: errorMessage(error), isKubeconfigRefused: true };
  }
}

async function identify(api: Api): Promise<Pick<InspectedCluster, "user" | "uid">> {
  const [uid, user] = [await readClusterUid(api), await readOwnName(api)];
  return { ...(user !== "" && { user }), ...(!isRefusal(uid) && { uid }) };
}

/** Returns "" if the cluster does not answer. */
export const readOwnName = async (api: Api): Promise<string> => (await readOwnNames(api))?.user ?? "";

/** Works like `kubectl auth whoami`, and stores nothing on the server. */
export async function readOwnNames(api: Api): Promise<ClusterNames | null> {
  const path = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
  const body = JSON.stringify({ apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview" });
  const request = {
    method: "POST",
    path,
    contentType: "application/json",
    body,
    deadlineMs: api.timing.callMs,
  } as const;
  const review = api.bodyOf(await api.send(request), path);
  if (isRefusal(review)) return null;
  const user = textAt(review, "status", "userInfo", "username");
  return user === "" ? null : { user, groups: listAt(review, "status", "userInfo", "groups").map(String) };
}
