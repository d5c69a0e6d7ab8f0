// Loads kubeconfigs, with errors that name the file and quote none of it.

import { existsSync } from "node:fs";
import { delimiter, dirname, resolve } from "node:path";
import { KubeConfig, loadYaml } from "@kubernetes/client-node";
import type { ClusterConfig } from "../../core/config/config.ts";
import { readLimited } from "../../core/files/read-limited.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { textOrThrow } from "../../core/text/decode-text.ts";
import { errorMessage } from "../../core/text/error-message.ts";

/** A cluster, user or context as it is written: client-node drops the keys that it does not know. */
export interface Entry {
  /** An absolute path. */
  readonly file: string;
  readonly written: JsonObject;
}

/** Throws if a file can't be used or the context does not exist. */
export function loadKubeconfig(access: ClusterConfig["access"]): Kubeconfig {
  const config = new Kubeconfig();
  if (access.kind === "in-cluster") {
    config.loadFromCluster();
    return config;
  }
  const listed = (process.env.KUBECONFIG ?? "").split(delimiter).filter((file) => file !== "");
  if (access.file !== null) config.loadFromFile(access.file);
  else if (listed.length === 0) config.loadFromDefault();
  else {
    // As kubectl does, it skips missing files. If all are missing, the first one gives the error.
    const found = listed.filter((file) => existsSync(file));
    for (const file of found.length > 0 ? found : listed) config.loadFromFile(file);
  }
  if (access.context !== null) {
    if (config.getContextObject(access.context) === null)
      throw new Error(`${config.title} has no context ${access.context}`);
    config.setCurrentContext(access.context);
  }
  return config;
}

export class Kubeconfig extends KubeConfig {
  readonly #files: Entry[] = [];

  get title(): string {
    return ["the kubeconfig", this.#files.map(({ file }) => file).join(delimiter)].join(" ").trim();
  }

  /** For kubectl, the first file that names a current context decides. For the bot the last does, as in its earlier releases. */
  get contextOfKubectl(): string {
    return this.#files.map(({ written }) => textAt(written, "current-context")).find((name) => name !== "") ?? "";
  }

  entry(kind: "cluster" | "user" | "context", name: string): Entry | null {
    for (const { file, written } of this.#files) {
      const found = listAt(written, `${kind}s`).find((entry) => at(entry, "name") === name);
      if (found !== undefined) return { file, written: mapAt(found, kind) };
    }
    return null;
  }

  /** Adds to what is loaded. Of two entries with one name the first counts, as in kubectl. */
  override loadFromFile(path: string): void {
    const file = resolve(path);
    const text = textOrThrow(readLimited(file), file);
    if (text.trim() === "") {
      this.#files.push({ file, written: {} });
      return;
    }
    const written = parse(text, file);
    const loaded = new KubeConfig();
    try {
      loaded.loadFromString(text);
      loaded.makePathsAbsolute(dirname(file));
    } catch (error) {
      throw new Error(`the kubeconfig ${file} is not valid: ${errorMessage(error)}`);
    }
    this.#files.push({ file, written });
    this.clusters = mergeEntries(this.clusters, loaded.clusters);
    this.contexts = mergeEntries(this.contexts, loaded.contexts);
    this.users = mergeEntries(this.users, loaded.users).map((user) => this.#withTokenFile(user));
    this.currentContext = loaded.currentContext || this.currentContext;
  }

  /**
   * Supports `tokenFile` as kubectl does: it is read again on rotation, and wins over `token` (client-go, rest.Config).
   * client-node knows the key only under another name, and would call anonymously.
   */
  #withTokenFile(user: KubeConfig["users"][number]): KubeConfig["users"][number] {
    const entry = this.entry("user", user.name);
    if (entry === null) return user;
    const absolute = (path: string): string => resolve(dirname(entry.file), path);
    const { token: _token, ...rest } = user;
    const declaredTokenFile = textAt(entry.written, "tokenFile");
    if (declaredTokenFile !== "")
      return { ...rest, authProvider: { name: "tokenFile", config: { tokenFile: absolute(declaredTokenFile) } } };
    const provider = mapAt(entry.written, "auth-provider");
    const tokenFile = textAt(provider, "config", "tokenFile");
    if (tokenFile === "") return user;
    const config = { ...mapAt(provider, "config"), tokenFile: absolute(tokenFile) };
    return { ...user, authProvider: { ...provider, config } };
  }
}

function mergeEntries<T extends { readonly name: string }>(existing: readonly T[], more: readonly T[]): T[] {
  return [...existing, ...more].filter(
    (entry, index, all) => all.findIndex(({ name }) => name === entry.name) === index,
  );
}

/** js-yaml's error quotes the lines around the fault, and they may hold a token. So it is not kept as the cause either. */
function parse(text: string, file: string): JsonObject {
  let written: Json | undefined;
  try {
    written = loadYaml<Json>(text);
  } catch (error) {
    const line = (error as { readonly mark?: { readonly line?: number } }).mark?.line;
    const where = typeof line === "number" ? ` at line ${line + 1}` : "";
    throw new Error(
      `the kubeconfig ${file} is not valid YAML${where}. Its text is not shown, because it may hold a token`,
    );
  }
  if (isJsonObject(written)) return written;
  throw new Error(`${file} is not a kubeconfig: it has no keys. Its text is not shown, because it may hold a token`);
}
