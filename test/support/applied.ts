// Builds small manifests, and applies them as Ana with Ben's approval.

import type { Message } from "../../demo/slack/records.ts";
import type { JsonObject } from "../../src/core/json/json.ts";
import { approve, cardOf, messageText, requestIn } from "./chat.ts";
import { ana, type BotEnv, ben } from "./test-env.ts";
import { cardSaying } from "./undo-if-worse.ts";

export const goodImage = "registry.example/web:v1";

const inShop = (name: string) => ({ name, namespace: "shop" });

export function job(name: string, image = goodImage, spec: JsonObject = {}): JsonObject {
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image }] } };
  return { apiVersion: "batch/v1", kind: "Job", metadata: inShop(name), spec: { backoffLimit: 0, template, ...spec } };
}

export function pod(name: string, image = goodImage, restartPolicy = "Always"): JsonObject {
  const spec = { restartPolicy, automountServiceAccountToken: false, containers: [{ name: "main", image }] };
  return { apiVersion: "v1", kind: "Pod", metadata: inShop(name), spec };
}

/** It selects the pods with this label `app`. */
export function service(name: string, app: string | null, spec: JsonObject = {}): JsonObject {
  const selector = app === null ? {} : { selector: { app } };
  const ports = [{ port: 80 }];
  return { apiVersion: "v1", kind: "Service", metadata: inShop(name), spec: { ...selector, ports, ...spec } };
}

export function secret(name: string, stringData: JsonObject): JsonObject {
  return { apiVersion: "v1", kind: "Secret", metadata: inShop(name), stringData };
}

/** A request that “is written, but not verified” is still followed. */
export const hasEnded = /(is done|(?<!written, but not )verified|failed|not confirmed) \(r-/;

/** `namespace` takes the place of `shop`. */
export function applySteps(env: BotEnv, namespace = "shop") {
  const { slack } = env;

  /** Returns the bot's answer. */
  async function send(objects: readonly JsonObject[], flags = ""): Promise<string> {
    const text = objects.map((object) => JSON.stringify(object).replaceAll('"shop"', `"${namespace}"`)).join("\n---\n");
    const answers = () => [...slack.ephemerals(ana), ...slack.messages("#general").filter(({ user }) => user !== ana)];
    const earlier = new Set(answers().map(({ ts }) => ts));
    const known = new Set(JSON.stringify(slack.messages("#platform-approvals")).match(/r-\w{7}/g));
    const fileIds = [slack.as(ana).upload("all.yaml", text).id];
    await slack.as(ana).say("#general", `<@${slack.botUser}> apply ${flags}`.trim(), { fileIds });

    // The result of an earlier request may still come. Its text names that request first.
    const isLate = ({ text }: Message) => known.has(/r-\w{7}/.exec(text)?.[0]) && !/waits/.test(text);
    const isAnswer = (message: Message) =>
      !earlier.has(message.ts) && !isLate(message) && !/takes a little longer/.test(message.text);
    return messageText(await slack.waitUntil(() => answers().find(isAnswer), "the answer to apply", 60_000));
  }

  /** Returns the card as it is before the vote. */
  const request = async (objects: readonly JsonObject[], flags = ""): Promise<Message> =>
    structuredClone(await cardOf(env, requestIn(await send(objects, flags))));

  async function start(objects: readonly JsonObject[], flags = ""): Promise<Message> {
    const card = await request(objects, flags);
    await approve(env, ben, card);
    return card;
  }

  /** Returns the card's words at its end. */
  const apply = async (objects: readonly JsonObject[], flags = ""): Promise<string> =>
    cardSaying(env, await start(objects, flags), hasEnded);

  return { send, request, start, apply };
}
