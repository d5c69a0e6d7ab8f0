// Tests a process paused for longer than its lease: the old claim never writes, and the new claim writes once.
import { test } from "node:test";
import { pauseBeforeWrite } from "../support/paused-bot.ts";

const longerThanALease = 11_000;

test("F1: stopped for longer than its lease, the old claim sends nothing and the new one writes once", (t) =>
  pauseBeforeWrite(t, {
    meanwhile: () => new Promise<void>((resolve) => setTimeout(resolve, longerThanALease)),
    ends: "is done and verified",
    writes: 1,
  }));
