FROM node:26-slim
WORKDIR /app
COPY package.json package-lock.json server.js ./
RUN npm ci --ignore-scripts
USER node
CMD ["node", "server.js"]
