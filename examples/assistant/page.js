// Assistant page: /?customer=ada asks a question. The job's id stays in the URL, so after a reload
// the page reads the job's output again from its start.

import { connect } from "@felix/client";

const element = (id) => document.getElementById(id);
const customer = new URLSearchParams(location.search).get("customer") ?? "ada";

async function call(path, options) {
  const response = await fetch(`/customers/${encodeURIComponent(customer)}/${path}`, options);
  if (!response.ok) throw new Error(await response.text());
  return await response.json();
}
const post = (path, body) => call(path, { method: "POST", body });

function report(error) {
  element("state").textContent = error.message;
}

function draw(chunks, state) {
  const isRunning = state === "answering";
  const tool = isRunning ? chunks.at(-1)?.tool : undefined;
  element("answer").textContent = chunks.filter((chunk) => typeof chunk === "string").join("");
  element("tool").textContent = tool;
  element("approval").hidden = tool === undefined;
  element("stop").hidden = !isRunning;
  element("ask").disabled = isRunning;
  element("state").textContent = tool === undefined ? state : "waiting for your approval";
}

async function show(id) {
  const path = `questions/${encodeURIComponent(id)}`;
  element("stop").onclick = () => post(`${path}/stop`).catch(report);
  element("approve").onclick = () => post(`${path}/approval`, "yes").catch(report);
  element("refuse").onclick = () => post(`${path}/approval`, "no").catch(report);
  const chunks = [];
  draw(chunks, "answering");
  try {
    for await (const item of client.queue("questions").job(id).output()) {
      if (item.type === "chunk") chunks.push(item.data);
      // A step has run again, and has not repeated what it wrote before.
      if (item.type === "discard") chunks.length = item.keep;
      draw(chunks, item.type === "end" ? item.state : "answering");
    }
  } catch (error) {
    draw(chunks, error.message);
  }
}

async function ask(question) {
  const id = await post("questions", question);
  history.replaceState(null, "", `#${id}`);
  await show(id);
}

const { addresses, tenant } = await call("session");
const token = async () => (await call("session")).token;
const client = await connect({ addresses, tenant, token });

const form = document.querySelector("form");
form.onsubmit = (event) => {
  event.preventDefault();
  ask(form.question.value).catch(report);
};
element("ask").disabled = false;
if (location.hash !== "") await show(location.hash.slice(1));
