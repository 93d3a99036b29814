// Chat page: /?room=7&user=ada shows that room's last messages and then its new ones.

import { connect } from "@felix/client";

const session = async () => await (await fetch(`/session${location.search}`)).json();
const { addresses, tenant, room } = await session();
const [status, list, form] = ["p", "ul", "form"].map((tag) => document.querySelector(tag));
const client = globalThis.client = await connect({
  addresses,
  // Behind a proxy, each broker's URL ends with its host.
  webSocketUrl: ({ host }) => addresses.find((url) => url.endsWith(host)) ?? addresses[0],
  tenant,
  token: async () => (await session()).token,
  hooks: { onStatus: ({ state }) => status.textContent = state },
});
const chat = client.stream("chat");
form.onsubmit = (event) => {
  event.preventDefault();
  chat.publish(form.text.value, { subject: room }).then(() => form.reset(), alert);
};
for await (const event of await chat.subscribe({ subjects: [room], last: 100 })) {
  list.appendChild(document.createElement("li")).textContent = event.text();
}
