FROM python:3-alpine
COPY server.py /
USER nobody
CMD ["python3", "/server.py"]
