services:
  iis:
    image: mcr.microsoft.com/windows/servercore/iis
    isolation: process
    credential_spec: { config: gmsa }
    volumes: ['C:\data:C:\inetpub']
    deploy: { placement: { constraints: [node.platform.os==windows] } }
configs:
  gmsa: { file: ./files/gmsa.json }
