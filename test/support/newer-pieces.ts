// A message with folded details, steps, a list and an overflow menu, for tests of how they are drawn and sent.
import { message, type Piece } from "../../src/core/messages/message.ts";

export const newerTypes = ["container", "plan", "data_table"];

export const details: Piece = {
  kind: "details",
  title: "Evidence",
  parts: [
    { kind: "code", text: "OOMKilled at 512Mi" },
    { kind: "buttons", buttons: [{ action: "run-command", label: "Events", value: "events checkout" }] },
  ],
};

export const steps: Piece = {
  kind: "steps",
  title: "Steps",
  steps: [
    { label: "grow", status: "done", detail: ["Scaled from 2 to 4"] },
    { label: "load", status: "failed", detail: ["The Job ended with exit code 1"] },
    { label: "undo grow", status: "running" },
    { label: "clean", status: "pending" },
    { label: "report", status: "skipped" },
  ],
};

export const list: Piece = {
  kind: "table",
  caption: "Pods in shop",
  columns: ["Name", "Restarts", "Age"],
  rows: Array.from({ length: 12 }, (_, index) => [`checkout-${index}`, String(index), index < 6 ? "2d" : "30m"]),
};

export const buttons: Piece = {
  kind: "buttons",
  buttons: [{ action: "run-command", label: "Diagnose", value: "diagnose checkout" }],
  more: [{ action: "cancel-request", label: "Cancel it", value: "r-0000001:1" }],
};

export const withNewerPieces = message("All of it", [details, steps, list, buttons]);

/** What a reader must find in it, however it is drawn. */
export const facts = ["Evidence", "OOMKilled at 512Mi", "Events", "exit code 1", "Skipped: report", "checkout-11"];
