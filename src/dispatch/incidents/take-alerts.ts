// Alerts from the webhook open incidents, join them, and end in them. One delivery is one transaction.

import { isDeepStrictEqual } from "node:util";
import { accountPerson } from "../../core/account.ts";
import type { FiredAlert, SentAlert } from "../../core/alert.ts";
import { fingerprintOf, startOf } from "../../core/alert.ts";
import type { Incident } from "../../core/incident.ts";
import { isOngoing } from "../../core/incident.ts";
import type { Person } from "../../core/person.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { Rated } from "../../incidents/alerts.ts";
import { alertNames, subjectOf, withoutAlerts, withSettingAlerts, withWorst, worstOf } from "../../incidents/alerts.ts";
import { isAboutTheSame, mostOngoing, openIncident } from "../../incidents/open.ts";
import type { Happening, IncidentStep } from "../../incidents/step.ts";
import { commandButton, notice } from "../../incidents/words.ts";
import type { Deps } from "../deps.ts";
import { ongoingIncidents } from "../incident-record/find.ts";
import { storeStep } from "../incident-record/store-step.ts";
import { announcementChannel, occasionOf } from "./declare.ts";

/** Incidents that alerts open on one cluster within this time probably have one cause. */
const linkedWithinMs = 300_000;
const linksMost = 10;
/** Alerts open no more, so that people can still declare theirs. The rest gather in one incident. */
const mostByAlerts = mostOngoing / 2;
const overflow = { title: "Alerts of many more services", service: null };

type Subject = Pick<Incident, "title" | "service">;

interface Taking {
  readonly deps: Deps;
  readonly tx: Tx;
  readonly actor: Person;
  readonly announcedIn: string;
  /** As they are stored now, by id. */
  readonly open: Map<string, Incident>;
}

/** Durable when it resolves. An alert that is known opens nothing, even where its incident was resolved. */
export async function takeAlerts(deps: Deps, delivered: readonly SentAlert[]): Promise<void> {
  const { accounts, incidents: config } = deps.inForce();
  const account = accounts.find(({ name }) => name === config.alerts?.account);
  if (account === undefined) throw new Error("incidents.alerts names no account");
  const actor = accountPerson(account, config.timeZone);
  const announcedIn = await announcementChannel(deps, deps.channels.approvals);
  const sent = new Map(delivered.map((one) => [one.key, one]));
  await deps.store.transact(async (tx) => {
    const known = await tx.incidents.alerts([...sent.keys()]);
    const ended = await endedBy(tx, delivered);
    const keys = new Set(known.map(({ key }) => key));
    const fresh = [...sent.values()].filter(({ key, isFiring }) => isFiring && !keys.has(key));
    if (fresh.length + ended.length === 0) return;
    const taking = {
      deps,
      tx,
      actor,
      announcedIn,
      open: new Map((await ongoingIncidents(tx)).map((one) => [one.id, one])),
    };
    await begin(taking, fresh);
    await tx.incidents.putAlerts(ended.map((one) => ({ ...one, isFiring: false })));
    for (const [id, some] of Map.groupBy(ended, ({ incident }) => incident))
      await end(
        taking,
        id,
        some.map(({ alert }) => alert),
      );
  });
}

/** When an alert starts again between two notifications, Alertmanager never sends the end of its earlier start. */
async function endedBy(tx: Tx, delivered: readonly SentAlert[]) {
  const newest = new Map(delivered.toSorted((a, b) => startOf(a) - startOf(b)).map((one) => [fingerprintOf(one), one]));
  return (await tx.incidents.firing([...newest.keys()])).flatMap((known) => {
    const sent = newest.get(fingerprintOf(known));
    if (sent === undefined) return [];
    const isOver = sent.key === known.key ? !sent.isFiring : startOf(sent) > startOf(known);
    return isOver ? [{ ...known, alert: sent.alert }] : [];
  });
}

async function begin(taking: Taking, fresh: readonly SentAlert[]): Promise<void> {
  const { deps, tx, open } = taking;
  const config = deps.inForce().incidents;
  // A private incident takes no alerts: an outage must not hide in it.
  const homes = new Map<Subject, string>();
  for (const incident of [...open.values()].filter(({ isPrivate }) => !isPrivate)) {
    homes.set(incident, incident.id);
    for (const id of incident.merged) homes.set((await tx.incidents.get(id)) ?? incident, incident.id);
  }
  const homeOf = (subject: Subject) => [...homes].find(([other]) => takesAlertsOf(other, subject))?.[1];
  const joining = new Map<string, SentAlert[][]>();
  for (const group of Map.groupBy(
    fresh,
    ({ alert }) =>
      `${alert.cluster ?? `?${alert.unknownCluster?.value}`}:${alert.namespace}/${alert.workload ?? alert.name}`,
  ).values()) {
    const worst = worstOf(
      group.map(({ alert }) => alert),
      config,
      config.alerts?.trusted ?? {},
    );
    if (worst === null) continue;
    const own = subjectOf(worst.alert);
    const isFull = open.size >= mostByAlerts;
    let id = homeOf(own) ?? (isFull ? homeOf(overflow) : undefined);
    if (id === undefined) {
      id = await opened(taking, isFull ? overflow : { ...own, ...worst });
      homes.set(isFull ? overflow : own, id);
    }
    if (!joining.has(id)) joining.set(id, []);
    joining.get(id)?.push(group);
  }
  for (const [id, groups] of joining) await join(taking, id, groups.flat());
}

/** Stricter than what people are offered: nobody is asked here. */
function takesAlertsOf({ service: a, title }: Subject, other: Subject): boolean {
  const b = other.service;
  if (a?.cluster !== b?.cluster || a?.name !== b?.name) return false;
  return a?.name
    ? isAboutTheSame({ service: a, title }, other)
    : a?.namespace === b?.namespace && title === other.title;
}

async function opened(taking: Taking, subject: Subject & Partial<Rated>): Promise<string> {
  const { deps, tx, actor, announcedIn, open } = taking;
  const occasion = occasionOf(deps, actor);
  const near = [...open.values()]
    .filter(
      ({ declaredBy, declaredAt, isPrivate }) =>
        declaredBy.userId === occasion.by.userId && !isPrivate && occasion.now - declaredAt <= linkedWithinMs,
    )
    .filter(({ service }) => service?.cluster === subject.service?.cluster)
    .slice(0, linksMost);
  const id = await tx.incidents.nextId();
  await store(taking, openIncident(id, { ...subject, announcedIn, linked: near.map((one) => one.id) }, occasion), null);
  for (const other of near.filter(({ linked }) => linked.length < linksMost))
    await store(taking, { incident: { ...other, linked: [...other.linked, id] } }, other);
  return id;
}

async function join(taking: Taking, id: string, sent: readonly SentAlert[]): Promise<void> {
  const { deps, tx, open } = taking;
  const before = open.get(id);
  if (before === undefined) throw new Error(`${id} is not open`);
  const { config, now } = occasionOf(deps, taking.actor);
  const alerts = sent.map(({ alert }) => alert);
  // An alert gives powers over its own service only.
  const isOwn = (alert: FiredAlert) =>
    before.service !== null && isDeepStrictEqual(subjectOf(alert).service, before.service);
  const worst = worstOf(alerts, config, alerts.every(isOwn) ? (config.alerts?.trusted ?? {}) : {});
  const { incident, happened = [] } = worst === null ? { incident: before } : withWorst(before, worst, now);
  await tx.incidents.putAlerts(sent.map(({ key }) => ({ key, incident: id, isFiring: true })));
  const { all, firing } = before.alerts;
  const began: Happening = { kind: "alert", text: `${alertNames(alerts)} began to fire.` };
  const told = [...(all > 0 && firing === 0 ? [began] : []), ...happened];
  await store(
    taking,
    {
      incident: {
        ...withSettingAlerts(before, incident, alerts.filter(isOwn)),
        alerts: { all: all + sent.length, firing: firing + sent.length },
        ...(firing === 0 ? { changedAt: now } : {}),
      },
      happened: [began, ...happened],
      says: told.map(({ text }) => notice("warn", [text])),
    },
    before,
  );
}

/** Only a person ends the incident. */
async function end(taking: Taking, id: string, alerts: readonly FiredAlert[]): Promise<void> {
  const before = await taking.tx.incidents.get(id);
  if (before === null) return;
  const firing = before.alerts.firing - alerts.length;
  const isQuiet = firing === 0 && isOngoing(before);
  const { incident, happened = [], says = [] } = withoutAlerts(before, alerts);
  await store(
    taking,
    {
      incident: {
        ...incident,
        alerts: { ...before.alerts, firing },
        ...(isQuiet ? { changedAt: taking.deps.clock.now() } : {}),
      },
      happened: [{ kind: "alert", text: `${alertNames(alerts)} stopped firing.` }, ...happened],
      says: [
        ...says,
        ...(isQuiet
          ? [notice("ok", [`No alert of ${id} fires any more.`], [commandButton("Resolve", `incident resolve ${id}`)])]
          : []),
      ],
    },
    before,
  );
}

async function store({ deps, tx, actor, open }: Taking, step: IncidentStep, before: Incident | null): Promise<void> {
  open.set(step.incident.id, await storeStep(deps, tx, step, { actor, before }));
}
